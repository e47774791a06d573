import { seededRandom } from '../../../src/env/random.js'
import { type CrashModel, randomCrashModel } from '../../../src/env/simulated/crash-model.js'
import { type DiskChange, DiskImage } from './disk-image.js'
import { Machine } from './machine.js'

/** Writes of up to this many bytes are torn at every byte. */
const SMALL_WRITE = 256
/** Larger writes are torn at this stride, within the first batch header and near the end. */
const TEAR_STRIDE = 23
const HEADER_BYTES = 61
/** The number of random crash models per crash point. Every second one reorders directory entries. */
const DRAWS = 4

/** A small workload and the guarantees `P` that must hold after a crash at any point. */
export interface Story<P> {
  readonly name: string
  /** Runs the workload on an empty disk. Each call of `promise` states a guarantee from then on. */
  tell(machine: Machine, promise: (promised: P) => void): Promise<void>
  /**
   * Recovers, possibly several times, and checks the guarantees. Further crashes use `losses`.
   * @throws Error if a guarantee is broken
   */
  check(machine: Machine, promised: P, losses: CrashModel): Promise<void>
}

/** The fixed crash models for unsynced changes. */
const FATES: Readonly<Record<string, CrashModel>> = {
  kept: { write: () => 'all', truncate: () => true, entry: () => true, keepsOrder: true },
  lost: { write: () => 'none', truncate: () => false, entry: () => false, keepsOrder: true },
  'data lost': { write: () => 'length', truncate: () => true, entry: () => true, keepsOrder: true },
  'data and lengths lost': {
    write: () => 'none',
    truncate: () => false,
    entry: () => true,
    keepsOrder: true,
  },
  'lengths kept short': {
    write: () => 'all',
    truncate: () => false,
    entry: () => true,
    keepsOrder: true,
  },
  'names lost': { write: () => 'all', truncate: () => true, entry: () => false, keepsOrder: true },
}

/** A crash point. */
export interface Cut {
  /** The number of completed disk changes. */
  readonly changes: number
  /** The number of bytes of the next write that reached the disk. */
  readonly torn: number | undefined
  /** The name of a fixed crash model, or the number of a random one. */
  readonly fate: string
}

/** The disk changes and guarantees of a completed workload. */
export interface RecordedStory<P> {
  readonly story: Story<P>
  readonly changes: readonly DiskChange[]
  readonly promises: readonly { readonly after: number; readonly promised: P }[]
}

export async function tell<P>(story: Story<P>): Promise<RecordedStory<P>> {
  const changes: DiskChange[] = []
  const promises: { after: number; promised: P }[] = []
  const machine = new Machine(new DiskImage(), (change) => changes.push(change))
  await story.tell(machine, (promised) => promises.push({ after: changes.length, promised }))
  return { story, changes, promises }
}

function tears(length: number): number[] {
  const all = Array.from({ length: Math.max(0, length - 1) }, (_, i) => i + 1)
  if (length <= SMALL_WRITE) return all
  return all.filter((at) => {
    return at % TEAR_STRIDE === 0 || at <= HEADER_BYTES + 1 || at >= length - 2
  })
}

/** Yields every crash point from the first guarantee on. */
export function* cutsOf({ changes, promises }: RecordedStory<unknown>): Generator<Cut> {
  const draws = Array.from({ length: DRAWS }, (_, i) => String(i))
  for (let at = promises[0]!.after; at <= changes.length; at++) {
    for (const fate of [...Object.keys(FATES), ...draws])
      yield { changes: at, torn: undefined, fate }
    const change = changes[at]
    if (change?.kind !== 'write') continue
    for (const torn of tears(change.bytes.length)) {
      for (const fate of ['kept', 'lengths kept short', '0']) yield { changes: at, torn, fate }
    }
  }
}

/**
 * Crashes at one point and checks the recovery.
 * @throws Error that names the crash point
 */
export async function crashAt<P>(
  { story, changes, promises }: RecordedStory<P>,
  cut: Cut,
): Promise<void> {
  const image = new DiskImage()
  for (const change of changes.slice(0, cut.changes)) image.apply(change)
  const next = changes[cut.changes]
  if (cut.torn !== undefined && next?.kind === 'write') {
    image.apply({ ...next, bytes: next.bytes.subarray(0, cut.torn) })
  }
  const seed = 1 + Number(cut.fate) * 1_000_003 + cut.changes * 1009 + (cut.torn ?? 0)
  const drawn = { ...randomCrashModel(seededRandom(seed)), keepsOrder: Number(cut.fate) % 2 === 0 }
  const losses = FATES[cut.fate] ?? drawn
  const machine = new Machine(image)
  machine.crash(losses)
  const { promised } = promises.findLast(({ after }) => after <= cut.changes)!
  try {
    await story.check(machine, promised, losses)
  } catch (error) {
    const { stack } = error as Error
    throw new Error(`${story.name}, ${JSON.stringify(cut)}, before ${describe(next)}: ${stack}`)
  }
}

function describe(change: DiskChange | undefined): string {
  if (change === undefined) return 'nothing more'
  return JSON.stringify(change, (key, value) => (key === 'bytes' ? value.data.length : value))
}

/** Runs the workload, then tests one in every `oneOf` crash points. */
export async function crashEverywhere<P>(
  story: Story<P>,
  oneOf: number,
): Promise<{ readonly crashes: number; readonly failures: string[] }> {
  const told = await tell(story)
  const failures: string[] = []
  let crashes = 0
  let number = 0
  for (const cut of cutsOf(told)) {
    if (number++ % oneOf !== 0) continue
    crashes++
    await crashAt(told, cut).catch((error: Error) => failures.push(error.message))
  }
  return { crashes, failures }
}
