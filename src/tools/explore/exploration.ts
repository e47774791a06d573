import type { ClientWarning } from '../diagnostics/diagnosis/checks/warnings/client-warning.ts'
import type { Duration } from '../embedded/nodes/logical-clock.ts'
import type { ProfileName } from '../embedded/options/profiles.ts'
import type { Seed } from '../embedded/seed/seed.ts'

/** Options of {@link explore}. */
export interface ExploreOptions {
  /** The test: a shell command, or a program and its arguments. Exit code 0 means that it passed. */
  readonly test: string | readonly string[]
  /**
   * The service, in the same form. It is restarted whenever it exits, and only its clients are
   * disturbed. Without it, the test's clients are disturbed and no process is killed.
   */
  readonly run?: string | readonly string[] | undefined
  /** The initial data of each trial: a seed, or the path of a seed file. */
  readonly seed?: Seed | string | undefined
  /** Also tries a tombstone, an aborted transaction and more partitions (default: false). */
  readonly varyData?: boolean | undefined
  /** Also inserts a record that cannot be decoded, after which the valid ones must be processed (default: false). */
  readonly poisonRecords?: boolean | undefined
  /** The port for the disturbed clients, if their address is fixed (default: a free port). */
  readonly port?: number | undefined
  /** The settings profile of the brokers (default: `test`, with the short idle fetches of `fast`). */
  readonly profile?: ProfileName | undefined
  /** Kafka broker settings, which override the profile. */
  readonly config?: Readonly<Record<string, string>> | undefined
  /** Tries only a fixed short set of the disturbances that find most bugs (default: false). */
  readonly quick?: boolean | undefined
  /** Tries only these disturbances. Each entry is a kind, an API or the start of an id. */
  readonly only?: readonly string[] | undefined
  /** Omits these disturbances, in the same form. */
  readonly skip?: readonly string[] | undefined
  /** Continues after a failure, to find all distinct ones (default: false). */
  readonly keepGoing?: boolean | undefined
  /**
   * Time after which no new disturbance is tried (default: 120 s, or until each kind has been tried).
   * A failure is still confirmed.
   */
  readonly budget?: Duration | undefined
  /** Time after which a trial counts as hung (default: derived from the undisturbed run). */
  readonly timeout?: Duration | undefined
  /** Runs only this disturbance, once. Pass the `id` of an earlier trial. */
  readonly replay?: string | undefined
  /** Working directory of both commands (default: the current one). */
  readonly cwd?: string | undefined
  /** Additional environment variables of both commands. */
  readonly env?: Readonly<Record<string, string>> | undefined
  /** Kills the current trial and ends the exploration with the outcome `interrupted`. */
  readonly signal?: AbortSignal | undefined
  /** Called after each trial. A failed replay is reported last, after its control runs. */
  readonly onTrial?: ((trial: ExploreTrial) => void) | undefined
}

/** One disturbance or a pair. */
export interface ExploreDisturbance {
  /** The value for `replay`; empty for an undisturbed run. */
  readonly id: string
  readonly description: string
}

/** One run of the test against a fresh broker. */
export interface ExploreTrial extends ExploreDisturbance {
  /** Starts at 1, which is the undisturbed run. */
  readonly number: number
  /** A `control` checks that the test still passes without the disturbance that made it fail. */
  readonly purpose: 'baseline' | 'search' | 'control' | 'repeat' | 'replay'
  /** `not-reached` means that the test passed before the disturbance took effect, or that it was skipped. */
  readonly result: 'passed' | 'failed' | 'timed-out' | 'not-reached'
  readonly durationMs: number
  /** The number of times that the service exited by itself. */
  readonly serviceExits: number
}

/** The harm that the end state of a failed trial shows. */
export type ExploreSymptom = 'lost' | 'duplicated' | 'reordered' | 'stuck' | 'crashed' | 'undecided'

/** The reason why a failed trial is not reported as a bug. The page on `samsa explore` describes each. */
export type ExploreDoubt =
  | 'flaky'
  | 'slow'
  | 'client'
  | 'down'
  | 'retries'
  | 'latest'
  | 'setup'
  | 'instances'
  | 'faults'
  | 'poison'

/** A reason for the outcome `inconclusive`. The reference of `samsa explore` describes each. */
export type ExploreCaveat = 'missing-results' | 'unconfirmed' | 'not-reached'

/** A trial that may show a bug, but is not reported as one. */
export interface ExploreSuspicion
  extends ExploreDisturbance,
    Pick<ExploreFailure, 'evidence' | 'testOutput' | 'serviceOutput'> {}

/** A disturbance that the test could not judge, and that shows no sign of a bug. */
export interface ExploreGap extends ExploreDisturbance {
  /** `timeout` means that it outlasts the test, and `client` that it triggers a known defect of the client library. */
  readonly reason: 'timeout' | 'client'
  /** False if it was omitted, because earlier trials show that it outlasts the test. */
  readonly wasTried: boolean
  /** The time in ms that the test should wait to cover it; null for a defect of the client. */
  readonly timeoutMs: number | null
  readonly remedy: string
}

/** A failed trial. */
export interface ExploreFailure extends ExploreDisturbance {
  readonly symptom: ExploreSymptom
  readonly likelyCause: string
  /** Observations, such as records that were written twice. */
  readonly evidence: readonly string[]
  /** The events around the disturbance, in ms since the start of the trial. */
  readonly timeline: readonly { readonly atMs: number; readonly event: string }[]
  /** The broker's failing-test report. */
  readonly report: string
  /** The warnings in the log of the trial's own brokers. */
  readonly brokerWarnings: readonly string[]
  /** The end of the test's stdout and stderr. */
  readonly testOutput: string
  /** The end of the service's stdout and stderr. */
  readonly serviceOutput: string
  /** The number of trials that failed with this disturbance. */
  readonly failures: number
}

/** The result of {@link explore}. */
export interface Exploration {
  /** `broken` means that the undisturbed run failed or did not use the broker, or that no disturbance took effect. */
  readonly outcome: 'passed' | 'failed' | 'inconclusive' | 'broken' | 'interrupted'
  /** The reasons for the outcome `inconclusive`. Empty for other outcomes. */
  readonly inconclusive: readonly ExploreCaveat[]
  /** Whether the search was limited to the short set. `untried` then lists only disturbances of that set. */
  readonly quick: boolean
  /** The first confirmed failure or, if the outcome is `broken`, the undisturbed run. */
  readonly failure: ExploreFailure | null
  /** All distinct confirmed failures. There can be several only with `keepGoing`. */
  readonly findings: readonly ExploreFailure[]
  /** Failures that are not reported, because something other than a bug can explain them. */
  readonly unconfirmed: readonly (ExploreSuspicion & {
    readonly reason: ExploreDoubt
    /** Whether a client gave up records, and Kafka has no uncommitted input from which to write them again. */
    readonly mayBeLost: boolean
    /** Whether it makes the result inconclusive. If not, it is also in `notJudged`. */
    readonly isSuspicious: boolean
  })[]
  /** The gaps in coverage. They make the result inconclusive only if no other disturbance was judged. */
  readonly notJudged: readonly ExploreGap[]
  /** Trials in which the test passed, although results are missing and their input is committed. */
  readonly missingResults: readonly ExploreSuspicion[]
  /** Passed trials in which the service exited with an error and was restarted, with its output up to that exit. */
  readonly recoveredCrashes: readonly (ExploreDisturbance & { readonly serviceOutput: string })[]
  /** Remarks on disturbances and options that do not apply to this application. */
  readonly notes: readonly string[]
  /** The disturbances that were not tried, most promising first. */
  readonly untried: readonly ExploreDisturbance[]
  readonly trials: readonly ExploreTrial[]
  /** Risky behaviour of the disturbed clients, in the undisturbed run and the failed trial. */
  readonly warnings: readonly ClientWarning[]
  readonly durationMs: number
}
