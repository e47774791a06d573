import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Benchmark } from '../support/benchmark.ts'
import { ENVIRONMENT } from '../support/brokers.ts'
import { killOnExit } from '../support/children.ts'
import { rounded } from '../support/report.ts'
import { ALL, type Axis } from './growth/case.ts'
import { rowNames } from './growth/cases.ts'
import type { Cost } from './growth/host.ts'

const HOST = 'build/bench/growth-host.js'
const FACTOR = 10
const USUAL_SIZES: Readonly<Record<Axis, number>> = {
  records: 10_000,
  partitions: 100,
  topics: 100,
  groups: 100,
}
const SMOKE_SIZE = 8
/** Below this CPU time, one garbage collection can outweigh the work. */
const SIGNIFICANT_MS = 100
const WORST_ROWS = 10

interface Row {
  readonly usual: Cost
  readonly large: Cost
}

const cpuMs = ({ commandMs, brokerMs }: Cost): number => commandMs + brokerMs
const growthOf = ({ usual, large }: Row): number => cpuMs(large) / cpuMs(usual)
const isSignificant = ({ large }: Row): boolean => cpuMs(large) >= SIGNIFICANT_MS

/** Runs each entry point that handles data at its usual size and at ten times that. */
export const growth: Benchmark = async ({ directory, amount, report, only = '' }) => {
  // A smoke test runs each case once.
  const isSmoke = amount(0, 1) === 1
  const selected = rowNames(isSmoke).filter((name) => new RegExp(only).test(name))
  const rows: Row[] = []
  for (const axis of ALL) {
    const names = selected.filter((name) => name.endsWith(axis))
    if (names.length === 0) continue
    const size = amount(USUAL_SIZES[axis], SMOKE_SIZE)
    const usual = await measure(directory, axis, size, names)
    const large = isSmoke ? usual : await measure(directory, axis, size * FACTOR, names)
    rows.push(...usual.map((cost, i) => ({ usual: cost, large: large[i]! })))
  }
  if (rows.length === 0) throw new Error(`No row matches --only ${only}`)
  rows.sort(
    (a, b) => Number(isSignificant(b)) - Number(isSignificant(a)) || growthOf(b) - growthOf(a),
  )
  console.log(tableOf(rows))
  const worst = rows.slice(0, WORST_ROWS)
  const figuresOf = (costs: readonly Cost[]) =>
    Object.fromEntries(costs.map((cost) => [`${cost.name}, CPU ms`, cpuMs(cost)]))
  report.add('ten times', figuresOf(worst.map(({ large }) => large)))
  report.add('usual size', figuresOf(worst.map(({ usual }) => usual)))
}

async function measure(
  parent: string,
  axis: Axis,
  size: number,
  names: readonly string[],
): Promise<Cost[]> {
  const args = [HOST, join(parent, `${axis}-${size}`), axis, String(size), ...names]
  const host = killOnExit(
    spawn(process.execPath, args, { env: ENVIRONMENT, stdio: ['ignore', 'pipe', 'inherit'] }),
  )
  const [output, [code]] = await Promise.all([text(host.stdout), once(host, 'close')])
  if (code !== 0) throw new Error(`The run with ${size} ${axis} failed`)
  return output.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)))
}

function tableOf(rows: readonly Row[]): string {
  const lines = rows.map((row) => {
    const { usual, large } = row
    const both = (field: Exclude<keyof Cost, 'name'>) =>
      `${usual[field].toFixed(0)}, ${large[field].toFixed(0)}`
    // A smaller rise fits in memory that the broker already has.
    const memoryGrowth = Math.max(1, large.peakMb) / Math.max(1, usual.peakMb)
    const cpu = [both('commandMs'), both('brokerMs'), rounded(growthOf(row))]
    return [usual.name, ...cpu, both('peakMb'), rounded(memoryGrowth)]
  })
  const head = ['', 'command CPU, ms', 'broker CPU, ms', 'growth', 'peak memory, MB', 'growth']
  const rule = head.map((_, column) => (column === 0 ? '---' : '---:'))
  return [head, rule, ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}
