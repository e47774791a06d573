// @tools python make
// @timeout 3600

// `samsa exec -- COMMAND` behaves as COMMAND does.

import { spawn } from 'node:child_process'
import events from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Test, t } from '#tap'
import { skipUnlessLinux } from '../../support/platform.ts'
// The soak suite runs this file with all situations.
import '../../support/soak.ts'
import { until } from '../../support/until.ts'
import { Job, python, SAMSA } from './job.ts'
import { cases, describeSituation, isHangupIgnored, type Situation } from './situations.ts'

const LINUX = skipUnlessLinux('needs /proc')
/** The modes of program.py, and "cleanup" under timeout, which leaves the process group. */
const MODES = ['plain', 'cleanup', 'code', 'parent', 'timeout']
const once = { times: 1, hasTerminal: true, caller: 'bash' } as const
const FORMER_FAULTS: [Situation, string][] = [
  [{ ...once, signal: 'SIGINT', target: 'terminal' }, 'timeout'],
  [{ ...once, signal: 'SIGINT', target: 'terminal' }, 'parent'],
  [{ ...once, signal: 'SIGHUP', target: 'group', caller: 'nohup' }, 'plain'],
  [{ ...once, signal: 'SIGHUP', target: 'terminal', caller: 'nohup' }, 'plain'],
  [{ ...once, signal: 'SIGHUP', target: 'group', caller: 'direct', hasTerminal: false }, 'plain'],
  [{ ...once, signal: 'SIGHUP', target: 'process', caller: 'direct', hasTerminal: false }, 'code'],
  [{ ...once, signal: 'SIGHUP', target: 'terminal', caller: 'timeout' }, 'code'],
]

/** Without a terminal in the session, the command gets SIGHUP even under nohup. */
const isHangupIgnoredByExec = (situation: Situation) =>
  situation.hasTerminal && isHangupIgnored(situation)

async function observe(t: Test, situation: Situation, command: string[]) {
  const job = new Job(t, situation, command)
  await until(() => job.read('events') !== '', 'the program to start')
  await job.interrupt()
  // A FIFO that is open for both directions does not block.
  const gate = fs.openSync(join(job.directory, 'gate'), 'r+')
  await job.ended().finally(() => fs.closeSync(gate))
  return { events: job.read('events').trim().split('\n'), end: job.end, next: job.hasContinued }
}

for (const [situation, mode] of [...FORMER_FAULTS, ...cases(MODES)]) {
  t.test(`${mode}: ${describeSituation(situation)}`, LINUX, async (t) => {
    // Under a script, timeout itself would not get Ctrl-C. The reference is therefore the program without it.
    const program = [...python('program.py'), mode === 'timeout' ? 'cleanup' : mode]
    const command = mode === 'timeout' ? ['timeout', '300', ...program] : program
    const launcher = isHangupIgnoredByExec(situation) ? ['nohup'] : ['env', '--default-signal=HUP']
    const expected = await observe(t, situation, [...launcher, ...program])
    const actual = await observe(t, situation, [...SAMSA, 'exec', '--', ...command])
    // A signal to the parent alone would leave its child running without a broker.
    const isOrphaned = mode === 'parent' && expected.events.includes('finished')
    if (isOrphaned && actual.events.includes('SIGTERM') && !isHangupIgnoredByExec(situation)) {
      expected.events = ['ready', 'SIGTERM', 'cleaned up']
    }
    // These programs repeat a signal, and the kernel may merge the copies.
    if (mode === 'timeout' || ['timeout', 'make', 'npm'].includes(situation.caller)) {
      for (const each of [expected, actual]) each.events = [...new Set(each.events)]
    }
    t.strictSame(actual, expected)
  })
}

const CTRL_C = { ...once, signal: 'SIGINT', target: 'terminal', caller: 'direct' } as const

t.test("Ctrl-C ends a script's background job, and prints no report", LINUX, async (t) => {
  const script = 'trap "exit 130" INT; sleep 300 & sh -c "echo started; exec sleep 300"'
  const job = new Job(t, CTRL_C, [...SAMSA, 'exec', '--', 'sh', '-c', script])
  await until(() => job.output.includes('started'), 'the script to start')
  await job.interrupt()
  await job.ended()
  t.equal(job.end, 130)
  t.notMatch(job.output, /report|warning/)
})

const RUNNER = fileURLToPath(new URL('unlimited-cleanup.ts', import.meta.url))

for (const signal of ['SIGINT', 'SIGQUIT'] as const) {
  t.test(`${signal} ends a background service that handles SIGQUIT`, LINUX, async (t) => {
    const command = [
      'sh',
      '-c',
      'ulimit -c 0; "$@" & sleep 300',
      '-',
      ...python('program.py'),
      'service',
    ]
    const job = new Job(t, CTRL_C, [...SAMSA, 'exec', '--', ...command])
    await until(() => job.read('events') !== '', 'the service to start')
    await job.settle()
    job.signalGroup(signal)
    await job.ended()
    t.equal(job.end, signal === 'SIGINT' ? signal : 131)
    t.match(job.read('events'), /^ready\n(thread dump\n)?SIGTERM\n$/)
  })
}

t.test('a service that ignores SIGINT during its cleanup gets no SIGTERM', LINUX, async (t) => {
  const command = ['sh', '-c', '"$@" & sleep 300', '-', ...python('program.py'), 'guarded']
  const job = new Job(t, CTRL_C, [process.execPath, RUNNER, ...command])
  await until(() => job.read('events') !== '', 'the service to start')
  await job.settle()
  t.notMatch(job.output, /^\./m, 'no timer fires while the command runs')
  await job.interrupt()
  await until(() => job.output.includes('..'), 'samsa to inspect the processes')
  fs.writeFileSync(join(job.directory, 'gate'), '')
  await job.ended()
  t.equal(job.read('events'), 'ready\nSIGINT\ncleaned up\n')
})

t.test('a later Ctrl-C ends a cleanup and the background jobs', LINUX, async (t) => {
  const command = ['bash', '-c', 'sleep 300 & exec "$@"', '-', ...python('program.py'), 'parent']
  const job = new Job(t, CTRL_C, [process.execPath, RUNNER, ...command])
  await until(() => job.read('events') !== '', 'the program to start')
  await job.interrupt()
  t.equal(job.end, undefined)
  // The signals of the first second count as one.
  await until(() => job.interrupt().then(() => job.end), 'samsa to end')
  t.equal(job.end, 'SIGINT')
  await until(() => job.processes.length === 0, 'the cleanup to be killed')
})

t.test('Ctrl-C ends a worker that ignores every stop signal', LINUX, async (t) => {
  const worker = `trap '' INT QUIT TERM; echo started; exec sleep 300`
  const command = ['sh', '-c', 'sh -c "$0" & sleep 300', worker]
  const job = new Job(t, CTRL_C, [...SAMSA, 'exec', '--', ...command])
  await until(() => job.output.includes('started'), 'the worker to start')
  await job.interrupt()
  await job.ended()
  t.strictSame(job.processes, [])
})

t.test(
  "a signal that Node dispatches late does not replace the command's code",
  LINUX,
  async (t) => {
    const program = fileURLToPath(new URL('late-signal.ts', import.meta.url))
    const child = spawn(process.execPath, [program], { detached: true, stdio: 'ignore' })
    t.strictSame(await events.once(child, 'exit'), [130, null])
  },
)
