// @tools python make
// @timeout 3600

// An interrupted command ends as sleep does, after it has reported its result.

import fs from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import type { Files } from '../../support/files.ts'
import { skipUnlessLinux } from '../../support/platform.ts'
// The soak suite runs this file with all situations.
import '../../support/soak.ts'
import { until } from '../../support/until.ts'
import { Job, SAMSA } from './job.ts'
import { cases, describeSituation, isHangupIgnored, type Situation } from './situations.ts'

const LINUX = skipUnlessLinux('needs /proc')
const RESUME = /interrupted.*--resume/s
const ROWS = { 'rows.jsonl': '{"id":1}\n' }
/** Keeps a background broker from becoming ready. */
const STALLED_START = {
  'samsa.config.yaml': 'port: 0',
  'stall.cjs': `if (process.env.SAMSA_BACKGROUND) {
    require('fs').writeFileSync('ready', 'ready')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  }`,
}

const broker = await startBroker({ profile: 'fast' })
t.teardown(() => broker.close())

interface Subject {
  /** The arguments. TOPIC is a topic with one record in each of two partitions. */
  readonly line: string
  readonly files?: Files
  /** Stalls the command, and returns a function that tests whether it has reached that point. */
  readonly stall: (topic: string) => (job: Job) => boolean
  readonly report?: RegExp
}

const atProduce: Subject['stall'] = (topic) => {
  const fault = broker.faults.drop('Produce', { topic })
  return () => fault.hits > 0
}
const atSecondPartition: Subject['stall'] = (topic) => {
  broker.faults.hold(topic, { partition: 1 })
  return (job) => (job.output + job.read('backup.jsonl')).includes('first')
}
const atReadyFile: Subject['stall'] = () => (job) => job.read('ready') !== ''

const RESEND: Subject = { line: 'resend TOPIC --to TOPIC', stall: atProduce, report: RESUME }
const IMPORT: Subject = {
  line: 'import TOPIC rows.jsonl',
  files: ROWS,
  stall: atProduce,
  report: RESUME,
}
const SUBJECTS: Subject[] = [
  RESEND,
  IMPORT,
  { line: 'produce TOPIC --file rows.jsonl', files: ROWS, stall: atProduce, report: RESUME },
  {
    line: 'export TOPIC backup.jsonl',
    stall: atSecondPartition,
    report: /incomplete after 0 records/,
  },
  { line: 'export TOPIC', stall: atSecondPartition, report: /incomplete after 0 records/ },
  { line: 'consume TOPIC', stall: atSecondPartition },
  {
    line: 'consume TOPIC --group TOPIC',
    stall: atSecondPartition,
    report: /after 1 record.*committed/,
  },
  {
    line: 'tool kafka-console-consumer --topic TOPIC --from-beginning',
    stall: atSecondPartition,
    report: /Processed a total of 1 messages/,
  },
  { line: 'up', files: STALLED_START, stall: atReadyFile },
  { line: 'start --background', files: STALLED_START, stall: atReadyFile },
  {
    line: 'explore -- sh test.sh',
    files: { 'test.sh': 'echo ready > ready; sleep 300' },
    stall: atReadyFile,
    report: /interrupted/i,
  },
]
const once = { times: 1, hasTerminal: true } as const
const FORMER_FAULTS: [Situation, Subject][] = [
  [{ ...once, signal: 'SIGINT', target: 'terminal', caller: 'bash' }, RESEND],
  [{ ...once, signal: 'SIGHUP', target: 'group', caller: 'nohup' }, IMPORT],
]

let topics = 0

async function startSubject(t: Test, situation: Situation, { line, files, stall }: Subject) {
  const topic = `topic-${topics++}`
  const records = ['first', 'second'].map((value, partition) => ({ value, partition }))
  await broker.seed({ topics: { [topic]: { partitions: 2, records } } })
  const isStalled = stall(topic)
  t.teardown(() => broker.faults.clear())
  const args = line.replaceAll('TOPIC', topic).split(' ')
  if (args[0] === 'tool') args.push('--bootstrap-server', broker.bootstrapServers)
  const variables = [`SAMSA_BOOTSTRAP=${broker.bootstrapServers}`]
  if (files === STALLED_START) variables.push('NODE_OPTIONS=--require=./stall.cjs')
  const job = new Job(t, situation, ['env', ...variables, ...SAMSA, ...args], files)
  await until(() => isStalled(job) || job.end !== undefined, 'the command to stall')
  t.equal(job.end, undefined, job.output)
  return job
}

const outcomeOf = (job: Job) => ({
  end: job.end,
  next: job.hasContinued,
  isRunning: job.processes.length > 0,
})

async function interruptSleep(t: Test, situation: Situation) {
  const sleep = ['sh', '-c', 'echo ready; exec sleep 300']
  const job = new Job(t, situation, isHangupIgnored(situation) ? ['nohup', ...sleep] : sleep)
  await until(() => job.output.includes('ready'), 'sleep to start')
  await job.interrupt()
  return outcomeOf(job)
}

for (const [situation, subject] of [...FORMER_FAULTS, ...cases(SUBJECTS)]) {
  t.test(`${subject.line}: ${describeSituation(situation)}`, LINUX, async (t) => {
    const expected = await interruptSleep(t, situation)
    const job = await startSubject(t, situation, subject)
    await job.interrupt()
    if (!expected.isRunning) await job.ended()
    t.strictSame(outcomeOf(job), expected)
    // A closed terminal shows no report, and a second signal may end the command before it.
    const isClosed = situation.target === 'terminal' && situation.signal === 'SIGHUP'
    if (expected.isRunning || isClosed || situation.times > 1) return
    if (subject.report) t.match(job.output, subject.report)
  })
}

const TERMINATED = { ...once, signal: 'SIGTERM', target: 'process', caller: 'direct' } as const

t.test('a second signal ends a command whose output is stalled', LINUX, async (t) => {
  const records = Array.from({ length: 100 }, () => ({ value: 'x'.repeat(5000) }))
  await broker.seed({ topics: { large: { records } } })
  const script = 'exec "$@" > >(head -c 1 > ready; exec sleep 300)'
  const command = [...SAMSA, 'consume', 'large', '-g', 'stalled', '-b', broker.bootstrapServers]
  const job = new Job(t, TERMINATED, ['bash', '-c', script, 'bash', ...command])
  await until(() => job.read('ready'), 'the first byte')
  await job.interrupt()
  await until(() => job.output.includes('still stopping'), 'the notice')
  await job.interrupt()
  t.equal(await until(() => job.end, 'the command to end'), 'SIGTERM')
})

t.test('an interrupted command leaves a shared pipe blocking', LINUX, async (t) => {
  await broker.seed({ topics: { small: { records: [{ value: 'first' }] } } })
  const script = 'trap : TERM; "$@"; grep flags /proc/self/fdinfo/1'
  const command = [...SAMSA, 'consume', 'small', '-g', 'piped', '-b', broker.bootstrapServers]
  const situation = { ...TERMINATED, target: 'group', hasTerminal: false } as const
  const job = new Job(t, situation, ['bash', '-c', script, 'bash', ...command])
  await until(() => job.output.includes('first'), 'the record')
  await job.interrupt()
  await job.ended()
  t.match(job.output, /^flags:\s+01$/m)
})

t.test(
  'a group reports its commit when the reader of its pipe is interrupted too',
  LINUX,
  async (t) => {
    const records = Array.from({ length: 100 }, () => ({ value: 'x'.repeat(5000) }))
    await broker.seed({ topics: { piped: { records } } })
    const script = '"$@" | { head -c 1 > ready; exec sleep 300; }'
    const command = [...SAMSA, 'consume', 'piped', '-g', 'pipeline', '-b', broker.bootstrapServers]
    const situation = { ...TERMINATED, signal: 'SIGINT', target: 'terminal' } as const
    const job = new Job(t, situation, ['bash', '-c', script, 'bash', ...command])
    await until(() => job.read('ready'), 'the first byte')
    await job.interrupt()
    await job.ended()
    t.match(job.output, /interrupted after \d+ records?, .* reader may not have processed/)
  },
)

/**
 * Imitates a busy machine. The signal arrives with the end of the input, and then the process is so slow that it reads
 * the broker's response to a request before Node dispatches the signal.
 */
const signalAtEndOfInput = (
  signal: string,
): string => `const { prototype } = require('stream').Readable
  const { push } = prototype
  prototype.push = function (...args) {
    if (args[0] === null && this.fd === 0) {
      process.kill(process.pid, '${signal}')
      setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300))
    }
    return push.apply(this, args)
  }`

for (const signal of ['SIGINT', 'SIGTERM']) {
  t.test(`produce omits half a line after ${signal}`, LINUX, async (t) => {
    const topic = `topic-${topics++}`
    await broker.seed({ topics: { [topic]: { partitions: 1 } } })
    const script = `mkfifo gate; { printf 'whole\\nhal'; cat gate; } | NODE_OPTIONS=--require=./late.cjs "$@"`
    const command = [...SAMSA, 'produce', topic, '-b', broker.bootstrapServers]
    const files = { 'late.cjs': signalAtEndOfInput(signal) }
    const job = new Job(t, TERMINATED, ['bash', '-c', script, '-', ...command], files)
    await broker.waitForMessages(topic, 1, { timeoutMs: 60_000 })
    await job.settle()
    fs.writeFileSync(join(job.directory, 'gate'), '')
    await job.ended()
    const records = await broker.topic(topic).records()
    t.strictSame(
      records.map(({ value }) => `${value}`),
      ['whole'],
    )
    t.match(job.output, /interrupted.*1 of the records/s)
  })
}

t.test('produce ends by the signal if its stdin is a file', LINUX, async (t) => {
  const topic = `topic-${topics++}`
  const stall = broker.faults.breakpoint('Produce', 'before', { topic })
  const command = [...SAMSA, 'produce', topic, '-b', broker.bootstrapServers]
  const files = { 'lines.txt': 'a line\n'.repeat(500_000) }
  const job = new Job(
    t,
    TERMINATED,
    ['bash', '-c', 'exec "$@" < lines.txt', '-', ...command],
    files,
  )
  await stall.waitForHits(1, { timeoutMs: 60_000 })
  await job.interrupt()
  await stall.stop()
  await job.ended()
  t.equal(job.end, 'SIGTERM', job.output)
})

t.test('the terminal of a script with a background command closes', LINUX, async (t) => {
  const situation = { ...once, signal: 'SIGHUP', target: 'terminal', caller: 'direct' } as const
  await broker.seed({ topics: { background: { records: [{ value: 'first' }] } } })
  const consume = [...SAMSA, 'consume', 'background', '-b', broker.bootstrapServers]
  const exec = [...SAMSA, 'exec', '--', 'sh', '-c', 'echo first; exec sleep 300']
  // A script gives its background commands /dev/null as stdin.
  const afterHangup = async (t: Test, command: string[], redirection: string) => {
    const job = new Job(t, situation, ['bash', '-c', `"$@" ${redirection} & wait`, '-', ...command])
    await until(() => job.read('out.log').includes('first'), 'the command to start')
    await job.interrupt()
    return job
  }
  for (const command of [consume, exec]) {
    t.test(`${command[2]} keeps running if no stream is the terminal, until SIGTERM`, async (t) => {
      const job = await afterHangup(t, command, '> out.log 2>&1')
      t.equal(job.end, 'SIGHUP')
      t.ok(job.processes.length > 0)
      job.signalGroup('SIGTERM')
      await job.ended()
    })
    t.test(`${command[2]} ends if stderr is the terminal`, async (t) => {
      const job = await afterHangup(t, command, '> out.log')
      await t.resolves(job.ended())
    })
  }
})

t.test('the tap still exits with 0', LINUX, async (t) => {
  const command = [...SAMSA, 'tap', '--upstream', broker.bootstrapServers]
  const job = new Job(t, { ...TERMINATED, signal: 'SIGINT' }, command)
  await until(() => job.output.includes('http://'), 'the URL')
  await job.interrupt()
  await job.ended()
  t.equal(job.end, 0)
})
