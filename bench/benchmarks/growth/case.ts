import type { RunningBroker, Seed, startBroker } from '../../../src/index.ts'

/** The quantity that a run multiplies by ten. */
export type Axis = 'records' | 'partitions' | 'topics' | 'groups'

export const RECORDS: readonly Axis[] = ['records']
export const PARTITIONS: readonly Axis[] = ['partitions']
export const TOPICS: readonly Axis[] = ['topics']
export const GROUPS: readonly Axis[] = ['groups']
/** The sizes of one topic. */
export const ONE_TOPIC: readonly Axis[] = ['records', 'partitions']
/** The sizes of the cluster's metadata, and of the offsets of the group `billing`. */
export const METADATA: readonly Axis[] = ['partitions', 'topics']
export const CLUSTER: readonly Axis[] = [...METADATA, 'groups']
export const ALL: readonly Axis[] = ['records', ...CLUSTER]

/** A running broker with the data of `dataset.ts`, and the means to call it. */
export interface Fixture {
  readonly broker: RunningBroker
  readonly startBroker: typeof startBroker
  readonly seed: Seed
  /** The records of the topic `events`. */
  readonly records: readonly { readonly key: string; readonly value: string }[]
  readonly partitions: readonly number[]
  /** The other topics. */
  readonly topics: readonly string[]
  /** Replaces the journal's entries with some Metadata requests for all topics. */
  fillJournal(): Promise<void>
  /** Returns the contents of one of the dataset's files. */
  read(file: string): string
  /** Runs a command in the directory with those files. */
  samsa(args: readonly string[], stdinFile?: string): Promise<void>
  /** Sends a request such as `GET /topics` to the control port, and returns the response body. */
  send(request: string, body?: unknown): Promise<string>
}

export type Step = (fixture: Fixture) => unknown

export interface CaseOptions {
  /** Distinguishes the cases of one entry point. */
  readonly variant?: string
  /** Runs before the measurement. */
  readonly prepare?: Step
  /** Whether the broker must be reset afterwards. */
  readonly changesData?: boolean
  /** Whether the group `live` must have a member that has consumed all topics. */
  readonly needsMember?: boolean
}

export interface Case extends CaseOptions {
  /** The entry point: `samsa topics`, `api TopicView.count`, `control GET /topics` or `console GET /topics`. */
  readonly entry: string
  readonly axes: readonly Axis[]
  readonly run: Step
}

export const CHANGES = { changesData: true }
export const LIVE = { needsMember: true }

export const WITH_JOURNAL: CaseOptions = { prepare: (fixture) => fixture.fillJournal() }

export const nameOf = ({ entry, variant }: Case): string =>
  variant === undefined ? entry : `${entry} ${variant}`

/** Returns the data if it is constant, or else computes it. */
export type FromFixture<T> = T | ((fixture: Fixture) => T)
export const resolve = <T extends object | string>(data: FromFixture<T>, fixture: Fixture): T =>
  typeof data === 'function' ? data(fixture) : data
