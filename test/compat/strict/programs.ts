// Small programs that use a cluster for the first time. Those named `careful` handle retriable errors.
// Each client's process reads lines of `PROGRAM SERVERS NAME`, and prints `ok` or the error for each.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { compileJava, javaCommand, kill } from '../../support/clients/java.ts'
import { run } from '../../support/run.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'

const SOURCES = 'test/compat/strict'
const CAREFUL = ['careful-round-trip', 'careful-transactions']
const PROGRAMS = {
  kafkajs: [
    'subscribe-to-missing-topic',
    'send-to-missing-topic',
    'create-and-wait-for-leaders',
    'create-then-list',
    'create-then-send-without-retries',
    'commit-then-read-end-offset',
    'subscribe-twice-without-backoff',
    ...CAREFUL,
  ],
  librdkafka: [
    'metadata-of-missing-topic',
    'create-then-describe-configs',
    'create-then-read-watermarks',
    'careful-create-then-consume',
    ...CAREFUL,
  ],
  java: [
    'partitions-of-missing-topic',
    'create-then-describe',
    'send-with-short-max-block',
    ...CAREFUL,
  ],
  go: [
    'sarama-send-without-retries',
    'sarama-create-then-consume',
    'sarama-coordinator-without-retries',
    'careful-sarama-send',
    'careful-franz-round-trip',
  ],
}

export interface Program {
  readonly name: string
  readonly isCareful: boolean
  /** Returns `ok` or the error. `name` is used for the topic, the group and the transactional id. */
  run(bootstrapServers: string, name: string): Promise<string>
}

/** Returns the programs of each client. A client runs one program at a time. */
export async function startPrograms(t: Teardown): Promise<Program[][]> {
  const go = join(temporaryDirectory(t), 'firstuse')
  const [classes, built] = await Promise.all([
    compileJava(t, SOURCES),
    run('go', ['build', '-o', go, './firstuse'], { cwd: 'test/compat/go', timeoutMs: 400_000 }),
  ])
  if (built.code !== 0) throw new Error(`go build: ${built.stderr}`)
  const commands = {
    kafkajs: { command: process.execPath, args: [`${SOURCES}/kafkajs.mjs`] },
    librdkafka: {
      command: process.env.SAMSA_TEST_PYTHON ?? 'python3',
      args: [`${SOURCES}/librdkafka.py`],
    },
    java: javaCommand(classes, 'FirstUse', []),
    go: { command: go, args: [] },
  }
  return Object.entries(commands).map(([client, { command, args }]) => {
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] })
    t.teardown(() => kill(child))
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    return PROGRAMS[client as keyof typeof PROGRAMS].map((program) => ({
      name: `${client} ${program}`,
      isCareful: program.startsWith('careful'),
      run: async (bootstrapServers, name) => {
        child.stdin.write(`${program} ${bootstrapServers} ${name}\n`)
        const { done, value } = await lines.next()
        if (done) throw new Error(`The ${client} process exited during ${program}`)
        return value.replaceAll(name, 'NAME')
      },
    }))
  })
}
