// Usage: node scripts/start-time.ts COMMAND... [-- ROUNDS]. Measures the wall-clock and CPU time from the start of
// `samsa` to its first response. CPU time depends little on other load. Linux only.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'

const ROUNDS = 21
/** ApiVersions, the first request of every client. */
const REQUEST = Buffer.from('0000000a0012000000000007ffff', 'hex')
/** The resolution of CPU times in /proc, in ms. */
const TICK_MS = 10
const OPTIONS = ['start', '--memory', '--port', '0', '--log-level', 'warn']

interface Times {
  /** The wall-clock time. */
  readonly tookMs: number
  readonly cpuMs: number
}

function cpuTime(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ')
  return TICK_MS * (Number(fields[11]) + Number(fields[12]))
}

async function start(command: string, before: readonly string[]): Promise<Times> {
  const startedMs = performance.now()
  const child = spawn(command, [...before, ...OPTIONS], { stdio: ['ignore', 'pipe', 'inherit'] })
  const [line] = await once(child.stdout, 'data')
  const port = /ready at \S+:(\d+),/.exec(String(line))?.[1]
  if (port === undefined) throw new Error(`Expected the broker's ready line, but got: ${line}`)
  const socket = connect(Number(port), 'localhost')
  socket.write(REQUEST)
  await once(socket, 'data')
  const times = { tookMs: performance.now() - startedMs, cpuMs: cpuTime(child.pid!) }
  socket.destroy()
  child.kill('SIGKILL')
  await once(child, 'close')
  return times
}

const end = process.argv.indexOf('--')
const [program, ...args] = process.argv.slice(2, end < 0 ? undefined : end)
const rounds = end < 0 ? ROUNDS : Number(process.argv[end + 1])
if (program === undefined || !(rounds >= 1)) {
  console.error('Usage: node scripts/start-time.ts COMMAND... [-- ROUNDS]')
  process.exit(2)
}
const times: Times[] = []
for (let round = 0; round < rounds; round++) times.push(await start(program, args))
const sorted = (name: keyof Times) => times.map((each) => each[name]).sort((a, b) => a - b)
const [took, cpu] = [sorted('tookMs'), sorted('cpuMs')]
const median = rounds >> 1
console.log(
  `${took[median]!.toFixed()} ms, the fastest ${took[0]!.toFixed()}; ` +
    `${cpu[median]} ms CPU (medians of ${rounds})`,
)
