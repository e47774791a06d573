// Brokers that the test starts itself. Each reads the plan from a file, applies it once, and writes
// its observation to another file, which outlives its process.
import { namedPathType, readNamedFile, writePrivateFile } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { randomUuid, systemRandom } from '../../../env/random.ts'
import { systemClock } from '../../../env/time/clock.ts'
import type { Plan } from '../planning/plan.ts'
import { type Observation, Probe, type ProbedBrokers } from './probe.ts'
import { TrialClock } from './trial-clock.ts'

const PLAN_FILE = 'plan'
const OBSERVATION_SUFFIX = '.observed'
/** Delay between a request and the next update of the file, in ms. The process may be killed at any time. */
const SAVE_MS = 100

const write = (path: string, data: unknown): void =>
  writePrivateFile(
    path,
    JSON.stringify(data, (_, value) => {
      if (value instanceof Map) return { $map: [...value] }
      return value instanceof Set ? { $set: [...value] } : value
    }),
  )

const read = <T>(path: string): T =>
  JSON.parse(readNamedFile(path).toString(), (_, value) => {
    if (value?.$map) return new Map(value.$map)
    return value?.$set ? new Set(value.$set) : value
  })

export const publishPlan = (directory: string, plan: Plan): void =>
  write(`${directory}/${PLAN_FILE}`, { plan, startedMs: systemClock.now() })

export function attach(brokers: ProbedBrokers, directory: string): void {
  // A build daemon can retain the variable of a trial that has ended.
  const isCurrent = (): boolean => namedPathType(`${directory}/${PLAN_FILE}`) === 'file'
  if (!isCurrent()) return
  const { plan, startedMs } = read<{ plan: Plan; startedMs: number }>(`${directory}/${PLAN_FILE}`)
  const clock = new TrialClock()
  clock.start(systemClock.now() - startedMs)
  const path = `${directory}/${randomUuid(systemRandom)}${OBSERVATION_SUFFIX}`
  let isDirty = false
  const save = (): void => {
    isDirty = false
    process.off('exit', save)
    if (isCurrent()) write(path, probe.observation())
  }
  const probe = new Probe(brokers, { plan, clock, onTestEnd: save })
  const saveLater = async (): Promise<void> => {
    const { progressMs } = probe
    await clock.wait(SAVE_MS)
    save()
    // Reading all records is too expensive while the clients are busy.
    if (progressMs !== probe.progressMs) onRequest()
    else if (!clock.isOver && (await probe.captureInterim())) onRequest()
  }
  const onRequest = (): void => {
    if (isDirty || clock.isOver) return
    isDirty = true
    process.on('exit', save)
    void saveLater()
  }
  brokers.journal.listen(onRequest)
}

/** Returns the observations of the attached brokers that had clients. */
export const readObservations = (directory: string): readonly Observation[] =>
  (new NodeDisk().list(directory) ?? [])
    .filter(({ name }) => name.endsWith(OBSERVATION_SUFFIX))
    .map(({ name }) => read<Observation>(`${directory}/${name}`))
    .filter(({ firstRequestMs }) => firstRequestMs !== undefined)

/**
 * Combines the observations of all brokers in a trial. The exit code does not tell which of them served
 * the failed test, so end states are omitted, and the timeline is that of the longest disturbed test.
 */
export function mergeObservations(all: readonly Observation[]): Observation {
  const used = all.filter(({ steps, fired }) => steps.length + fired.length > 0)
  if (used.length <= 1) return used[0] ?? all.at(-1)!
  const spanOf = ({ endMs, firedMs = 0 }: Observation): number => (endMs ?? firedMs) - firedMs
  const main = used.toSorted((a, b) => b.fired.length - a.fired.length || spanOf(b) - spanOf(a))[0]!
  const shown = main.fired.length > 0 ? [main] : used
  return {
    ...main,
    brokerCount: used.length,
    brokers: used,
    states: [],
    steps: shown.flatMap(({ steps }) => steps),
    setupSteps: shown.flatMap(({ setupSteps }) => setupSteps),
    partitionCounts: new Map(used.flatMap(({ partitionCounts }) => [...partitionCounts])),
    warnings: used.flatMap(({ warnings }) => warnings),
    hasGroups: used.some((each) => each.hasGroups),
    hasOwnFaults: used.some((each) => each.hasOwnFaults),
    hasUnretriedFailure: used.some((each) => each.hasUnretriedFailure),
    isRebalancing: used.some((each) => each.isRebalancing),
    hasKnownHang: used.some((each) => each.hasKnownHang),
  }
}
