// Records a workload's disk changes once, then replays each prefix of them, simulates a power
// failure and checks recovery.

import { seededRandom } from '../../../src/env/random.ts'
import { type CrashModel, randomCrashModel } from '../../../src/env/simulated/crash-model.ts'
import { type DiskChange, DiskImage } from './disk-image.ts'
import { Machine } from './machine.ts'

/** Writes of up to this many bytes are torn at every byte. */
const SMALL_WRITE = 256
/** Larger writes are torn at this stride, within the first batch header and near the end. */
const TEAR_STRIDE = 23
const HEADER_BYTES = 61
/** The number of random crash models per crash point. Every second one reorders directory entries. */
const RANDOM_MODELS = 4

/** A small workload and the guarantees `P` that must hold after a crash at any point. */
export interface Scenario<P> {
  readonly name: string
  /** Runs the workload on an empty disk. Each `guarantee` call applies until the next one. */
  runWorkload(machine: Machine, guarantee: (guaranteed: P) => void): Promise<void>
  /**
   * Recovers, possibly several times, and checks the guarantees. Later crashes use `crashModel`.
   * @throws Error if a guarantee is broken
   */
  check(machine: Machine, guaranteed: P, crashModel: CrashModel): Promise<void>
}

/** The fixed crash models for unsynced changes. */
const CRASH_MODELS: Readonly<Record<string, CrashModel>> = {
  kept: { write: () => 'all', truncate: () => true, entry: () => true, keepsOrder: true },
  lost: { write: () => 'none', truncate: () => false, entry: () => false, keepsOrder: true },
  'data lost': { write: () => 'length', truncate: () => true, entry: () => true, keepsOrder: true },
  'data and lengths lost': {
    write: () => 'none',
    truncate: () => false,
    entry: () => true,
    keepsOrder: true,
  },
  'truncations lost': {
    write: () => 'all',
    truncate: () => false,
    entry: () => true,
    keepsOrder: true,
  },
  'directory entries lost': {
    write: () => 'all',
    truncate: () => true,
    entry: () => false,
    keepsOrder: true,
  },
}

/** A crash point. */
export interface CrashPoint {
  /** The number of completed disk changes. */
  readonly changes: number
  /** The number of bytes of the next write that reached the disk. */
  readonly tornBytes: number | undefined
  /** The name of a fixed crash model, or the number of a random one. */
  readonly model: string
}

/** The disk changes and guarantees of a completed workload. */
export interface RecordedScenario<P> {
  readonly scenario: Scenario<P>
  readonly changes: readonly DiskChange[]
  readonly guarantees: readonly { readonly after: number; readonly guaranteed: P }[]
}

export async function recordScenario<P>(scenario: Scenario<P>): Promise<RecordedScenario<P>> {
  const changes: DiskChange[] = []
  const guarantees: { after: number; guaranteed: P }[] = []
  const machine = new Machine(new DiskImage(), (change) => changes.push(change))
  await scenario.runWorkload(machine, (guaranteed) =>
    guarantees.push({ after: changes.length, guaranteed }),
  )
  return { scenario, changes, guarantees }
}

function tearPositions(length: number): number[] {
  const all = Array.from({ length: Math.max(0, length - 1) }, (_, i) => i + 1)
  if (length <= SMALL_WRITE) return all
  return all.filter((at) => {
    return at % TEAR_STRIDE === 0 || at <= HEADER_BYTES + 1 || at >= length - 2
  })
}

/** Yields every crash point from the first guarantee on. */
export function* crashPointsOf({
  changes,
  guarantees,
}: RecordedScenario<unknown>): Generator<CrashPoint> {
  const randomModels = Array.from({ length: RANDOM_MODELS }, (_, i) => String(i))
  for (let at = guarantees[0]!.after; at <= changes.length; at++) {
    for (const model of [...Object.keys(CRASH_MODELS), ...randomModels])
      yield { changes: at, tornBytes: undefined, model }
    const change = changes[at]
    if (change?.kind !== 'write') continue
    for (const tornBytes of tearPositions(change.bytes.length)) {
      for (const model of ['kept', 'truncations lost', '0']) yield { changes: at, tornBytes, model }
    }
  }
}

/**
 * Crashes at one point and checks the recovery.
 * @throws Error that names the crash point
 */
export async function crashAt<P>(
  { scenario, changes, guarantees }: RecordedScenario<P>,
  point: CrashPoint,
): Promise<void> {
  const image = new DiskImage()
  for (const change of changes.slice(0, point.changes)) image.apply(change)
  const next = changes[point.changes]
  if (point.tornBytes !== undefined && next?.kind === 'write') {
    image.apply({ ...next, bytes: next.bytes.subarray(0, point.tornBytes) })
  }
  const seed = 1 + Number(point.model) * 1_000_003 + point.changes * 1009 + (point.tornBytes ?? 0)
  const randomModel = {
    ...randomCrashModel(seededRandom(seed)),
    keepsOrder: Number(point.model) % 2 === 0,
  }
  const crashModel = CRASH_MODELS[point.model] ?? randomModel
  const machine = new Machine(image)
  machine.crash(crashModel)
  const { guaranteed } = guarantees.findLast(({ after }) => after <= point.changes)!
  try {
    await scenario.check(machine, guaranteed, crashModel)
  } catch (error) {
    const { stack } = error as Error
    throw new Error(
      `${scenario.name}, ${JSON.stringify(point)}, before ${describe(next)}: ${stack}`,
    )
  }
}

function describe(change: DiskChange | undefined): string {
  if (change === undefined) return 'the end of the workload'
  return JSON.stringify(change, (key, value) => (key === 'bytes' ? value.data.length : value))
}

/** Runs the workload, then tests every `stride`-th crash point. */
export async function crashEverywhere<P>(
  scenario: Scenario<P>,
  stride: number,
): Promise<{ readonly crashes: number; readonly failures: string[] }> {
  const recording = await recordScenario(scenario)
  const failures: string[] = []
  let crashes = 0
  let number = 0
  for (const point of crashPointsOf(recording)) {
    if (number++ % stride !== 0) continue
    crashes++
    await crashAt(recording, point).catch((error: Error) => failures.push(error.message))
  }
  return { crashes, failures }
}
