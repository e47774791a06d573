// The expected state of one broker or cluster. It shares no code with samsa.

import { isDeepStrictEqual } from 'node:util'
import {
  addClone,
  addSeeds,
  type Clone,
  type Contents,
  clearFor,
  type Entry,
  emptyContents,
  fitted,
  hasHadRecords,
  imageOf,
  type PlainSeed,
  readable,
  SEED,
  withKeptTopics,
} from './contents.ts'

/** The seeds of a start. The order of the clone among them has no effect. */
export interface Startup {
  readonly seeds: readonly PlainSeed[]
  readonly clone?: Clone | undefined
}

/** Whether an operation must succeed, must fail, or may do either. */
export type Verdict = 'accepted' | 'refused' | 'either'

/** A state that an operation may leave. */
export interface State {
  readonly contents: Contents
  /** The contents that the next undo may restore. Undefined stands for "nothing to undo". */
  readonly undo: readonly (Contents | undefined)[]
}

export class Model {
  state: State = { contents: emptyContents(), undo: [undefined] }
  /** The contents that a reset restores. */
  baseline = emptyContents()
  /** The values that a seed of this run has taken into the baseline, although it did not write them. */
  #takenOver = new Set<string>()
  /** The last reset, if nothing has been written since. After `full`, another full reset must keep the undo. */
  unchangedSince: 'full' | 'other' | undefined

  /** The topics in which the seeds of this run have opened a transaction. */
  reopened: readonly string[] = []
  readonly brokers: number

  constructor(brokers: number) {
    this.brokers = brokers
  }

  get contents(): Contents {
    return this.state.contents
  }

  /** Returns the contents for a change by a client. */
  change(): Contents {
    this.unchangedSince = undefined
    return this.contents
  }

  /** Notes an event that a broker may count as a change, although no record or offset changes. */
  touch(): void {
    this.unchangedSince &&= 'other'
  }

  /** Returns the state after a start with these seeds. */
  started({ seeds, clone }: Startup, from = this.state): State {
    const contents = structuredClone(from.contents)
    const topics = filledTopics(contents)
    const groups = new Set(contents.groups.keys())
    if (clone !== undefined) {
      addClone(contents, clone, this.brokers, { topics, groups })
      for (const name of clone.contents.topics.keys()) topics.add(name)
      for (const groupId of clone.contents.groups.keys()) groups.add(groupId)
    }
    const offsets = new Set(clone?.contents.topics.keys())
    addSeeds(contents, seeds, this.brokers, { topics, groups, offsets })
    return { contents, undo: from.undo }
  }

  /** A start's baseline has only its seeds, without the data of earlier runs. */
  noteStart(startup: Startup): void {
    this.baseline = this.started(startup, { contents: emptyContents(), undo: [] }).contents
    this.#takenOver = new Set()
    const filled = filledTopics(this.contents)
    this.reopened = seededOpenTopics(this.baseline).filter((name) => !filled.has(name))
    this.touch()
  }

  /** Judges a clone by the records that its topics already have. */
  verdictOn(clone: Clone | undefined, isStartup: boolean, contents = this.contents): Verdict {
    const verdicts = [...(clone?.contents.topics ?? [])].map(([name, cloned]): Verdict => {
      const topic = contents.topics.get(name)
      if (topic === undefined || !hasHadRecords(topic)) return 'accepted'
      if (topic.origin === clone!.name) return isStartup ? 'accepted' : 'either'
      // At run time, a clone can replace the records of seeds.
      const hasOnlySeeds = topic.partitions.flat().every(({ isSeeded }) => isSeeded)
      if (!isStartup && (hasOnlySeeds || topic.origin !== undefined)) return 'either'
      // The clone's source has the same records, although it has not loaded them.
      const hasSameRecords = cloned.partitions.every((entries, index) =>
        entries.every(({ value }) => topic.partitions[index]!.some((e) => e.value === value)),
      )
      return hasSameRecords ? 'either' : 'refused'
    })
    return (
      verdicts.find((v) => v === 'refused') ?? verdicts.find((v) => v === 'either') ?? 'accepted'
    )
  }

  /** Returns the state after a seed at run time. It aborts the open transactions of earlier seeds, and writes them again. */
  afterSeed(seed: PlainSeed, contents = structuredClone(this.contents)): State {
    const again: PlainSeed = { topics: {}, groups: {} }
    for (const name of this.reopened.filter((each) => contents.topics.has(each))) {
      const { partitions } = this.baseline.topics.get(name)!
      const records = partitions.flatMap((entries, partition) =>
        entries
          .filter(isOpenSeed)
          .map(({ value }) => ({ value, partition, transaction: 'open' as const })),
      )
      again.topics[name] = { partitions: partitions.length, records }
    }
    for (const name of [...openTopicsOf(again), ...openTopicsOf(seed)]) {
      const entries = contents.topics.get(name)?.partitions.flat() ?? []
      for (const entry of entries.filter(isOpenSeed)) entry.state = 'aborted'
    }
    addSeeds(contents, [again, seed], this.brokers)
    return { contents, undo: this.state.undo }
  }

  /** Returns the states after a clone at run time: it has filled the empty topics, or replaced seeded ones. */
  afterClone(clone: Clone): State[] {
    const added = structuredClone(this.contents)
    addClone(added, clone, this.brokers, { topics: filledTopics(added), groups: new Set() })
    const states = [this.afterSeed({ topics: {}, groups: {} }, added)]
    if (this.verdictOn(clone, false) === 'accepted') return states
    const replaced = structuredClone(this.contents)
    clearFor(clone, replaced)
    addClone(replaced, clone, this.brokers)
    return [{ contents: replaced, undo: this.#saved(replaced) }, ...states]
  }

  /** Makes the contents after a seed or a clone the baseline. @param before the contents before it */
  noteSeed(seed: PlainSeed | undefined, before: Contents): void {
    this.#takenOver = this.#takenOver.union(valuesOf(before).difference(valuesOf(this.baseline)))
    this.baseline = imageOf(this.change(), [...this.reopened, ...(seed ? openTopicsOf(seed) : [])])
    this.reopened = seededOpenTopics(this.baseline)
  }

  noteReset(keepTopics: boolean): void {
    this.unchangedSince = keepTopics ? 'other' : 'full'
    this.reopened = seededOpenTopics(this.baseline)
  }

  afterReset(keepTopics: boolean): State {
    const contents = keepTopics
      ? withKeptTopics(this.contents, this.baseline)
      : structuredClone(this.baseline)
    const keepsUndo = this.unchangedSince === 'full' && !keepTopics
    return { contents, undo: keepsUndo ? this.state.undo : this.#saved(contents) }
  }

  afterRestore(snapshot: Contents): State {
    return { contents: fitted(snapshot, this.brokers), undo: this.#saved(snapshot) }
  }

  afterUndo(): State[] {
    const images = this.state.undo.filter((image) => image !== undefined)
    return images.map((image) => ({
      contents: structuredClone(image),
      undo: this.#saved(image, [undefined]),
    }))
  }

  /** Returns the possible undos after a replacement. A test's broker saves all contents that the seeds lack. */
  #saved(target: Contents, earlier = this.state.undo): State['undo'] {
    const image = imageOf(this.contents)
    const elsewhere = valuesOf(this.baseline).difference(this.#takenOver).union(valuesOf(target))
    if (!valuesOf(image).isSubsetOf(elsewhere)) return [image]
    const isRedundant =
      this.unchangedSince !== undefined ||
      isDeepStrictEqual(summaryOf(image), summaryOf(imageOf(this.baseline)))
    return isRedundant ? [image, ...earlier] : [image]
  }
}

function valuesOf({ topics }: Contents): Set<string> {
  const entries = [...topics.values()].flatMap(({ partitions }) => partitions.flat())
  return new Set(entries.filter(({ state }) => state === 'committed').map(({ value }) => value))
}

const isOpenSeed = ({ state, owner }: Entry): boolean => state === 'open' && owner === SEED

export const seededOpenTopics = ({ topics }: Contents): string[] =>
  [...topics.keys()].filter((name) => topics.get(name)!.partitions.flat().some(isOpenSeed))

const openTopicsOf = ({ topics }: PlainSeed): string[] =>
  Object.keys(topics).filter((name) => topics[name]!.records.at(-1)?.transaction === 'open')

const filledTopics = ({ topics }: Contents): Set<string> =>
  new Set([...topics.keys()].filter((name) => hasHadRecords(topics.get(name))))

function summaryOf({ topics, groups }: Contents): unknown {
  const values = [...topics].map(([name, { partitions }]) => {
    return [name, partitions.map((entries) => readable(entries).map(({ value }) => value))] as const
  })
  const commits = [...groups].flatMap(([groupId, own]) =>
    own.map(({ topic, partition, offset }) => `${groupId} ${topic}-${partition} ${offset}`),
  )
  return [new Map(values), new Set(commits)]
}
