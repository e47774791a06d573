import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Kafka, logLevel } from 'kafkajs'
import type { Test } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'
import { installPackages, mustRun } from '../examples/package.ts'
import type { Engine } from './engine.ts'

const INSTALLING_MS = 300_000
/**
 * A Testcontainers race: it may run its start script while the file is still being written, before
 * samsa starts.
 */
const RAN_TOO_EARLY = /testcontainers_start\.sh: .*(Permission denied|Text file busy)/

/**
 * A program that starts an image, prints the bootstrap address, and runs until its input closes.
 */
interface Program {
  readonly install: (folder: string) => Promise<void>
  readonly command: readonly string[]
  /** The container variants, passed as the last argument. */
  readonly kinds: readonly string[]
}

const run = (cwd: string, command: string, ...args: string[]) =>
  mustRun(command, args, { cwd, timeoutMs: INSTALLING_MS })

const PROGRAMS: Readonly<Record<string, Program>> = {
  java: {
    install: async (folder) => {
      await run(folder, 'mvn', '-q', '-B', 'dependency:copy-dependencies', '-DoutputDirectory=lib')
      await run(folder, 'javac', '-cp', 'lib/*', 'Start.java')
    },
    command: ['java', '-cp', 'lib/*:.', 'Start'],
    kinds: ['apache', 'confluent', 'old', 'old-kraft', 'sasl', 'sasl-old'],
  },
  node: {
    install: (folder) => installPackages(folder),
    command: [process.execPath, 'start.js'],
    kinds: ['zookeeper', 'kraft'],
  },
  python: {
    install: async (folder) => {
      await run(folder, 'python3', '-m', 'venv', '.venv')
      await run(folder, '.venv/bin/python', '-m', 'pip', 'install', '-q', '-r', 'requirements.txt')
    },
    command: ['.venv/bin/python', 'start.py'],
    kinds: ['zookeeper', 'kraft'],
  },
  go: {
    install: (folder) => run(folder, 'go', 'build', '-o', 'start', '.'),
    command: ['./start'],
    kinds: ['kraft'],
  },
}

/** Tests the image with the Kafka modules of Testcontainers. */
export function testcontainers(t: Test, engine: Engine, image: string): void {
  const folder = temporaryDirectory(t)
  cpSync('test/packaging/containers/testcontainers', folder, { recursive: true })
  for (const [language, { install, command, kinds }] of Object.entries(PROGRAMS)) {
    t.test(`Testcontainers for ${language}`, async (t) => {
      const cwd = join(folder, language)
      await install(cwd)
      for (const kind of kinds) {
        const env = { ...process.env, ...engine.environment }
        // tap sets this variable for child processes.
        delete env.NODE_OPTIONS
        const start = () => startContainer([...command, image, kind], cwd, env)
        let running = await start()
        if (running.address === undefined && RAN_TOO_EARLY.test(running.errors)) {
          running = await start()
        }
        const { address, errors, end } = running
        if (address === undefined) t.fail(kind, { errors })
        else t.equal(await produceOne(address, kind.startsWith('sasl')), '1', kind)
        await end()
      }
    })
  }
}

/** Runs a {@link Program} until it prints the bootstrap address or exits. */
async function startContainer(command: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
  const [name, ...args] = command
  const child = spawn(name!, args, { cwd, env, stdio: ['pipe', 'pipe', 'pipe'] })
  const ended = once(child, 'close')
  const end = () => {
    child.stdin.end()
    return ended
  }
  let errors = ''
  child.stderr.on('data', (text) => {
    errors += text
  })
  for await (const line of createInterface({ input: child.stdout })) {
    const address = /^ready (\S+)$/.exec(line)?.[1]
    if (address !== undefined) return { address, errors, end }
  }
  await end()
  return { address: undefined, errors, end }
}

/** Produces one record and returns the high watermark. */
async function produceOne(address: string, usesSasl: boolean): Promise<string> {
  const options = { brokers: [address], logLevel: logLevel.NOTHING }
  const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' } as const
  const kafka = new Kafka(usesSasl ? { ...options, sasl } : options)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await admin.createTopics({ topics: [{ topic: 'orders' }] })
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  const [offsets] = await admin.fetchTopicOffsets('orders')
  await Promise.all([admin.disconnect(), producer.disconnect()])
  return offsets!.high
}
