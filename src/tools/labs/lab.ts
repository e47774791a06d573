import { type Finding, YES_OR_NO } from './finding.ts'
import type { LabClusterOptions, Stage } from './stage.ts'

/** Related labs, in reading order. */
export interface Chapter<Entry = Lab | TerminalLab> {
  readonly title: string
  readonly labs: readonly Entry[]
}

export interface LabHeading {
  /** The name in `samsa lab NAME`. */
  readonly name: string
  readonly title: string
  /** The lab's lesson. It answers the predictions, so it is shown after the last step. */
  readonly summary: string
}

/** A lab that a browser cannot run. Its steps are in `terminal/`, which a page does not bundle. */
export interface TerminalLab extends LabHeading {
  /** The reason, as a sentence. */
  readonly terminalOnly: string
}

/** A small experiment on a real cluster, narrated and checked step by step. */
export interface Lab extends LabHeading {
  /** Paragraphs to read before the first step. */
  readonly introduction: readonly string[]
  readonly settings: readonly Setting[]
  /** The topics that the diagram shows. The steps create them. */
  readonly topics: readonly string[]
  /** An API that the lab teaches, so that the playground shows its routine requests too. */
  readonly shownApi?: string
  /** Further reading in Kafka's documentation. */
  readonly links: readonly Link[]
  /** Cluster options. The default is one broker. */
  readonly cluster?: LabClusterOptions
  /** Returns the steps, which run in order and can share this function's local variables. */
  readonly steps: (stage: Stage, settings: Settings) => readonly Step[]
}

/** A value that the learner can change before a run. */
export interface Setting {
  /** Kafka's name for it, if it has one. */
  readonly name: string
  readonly description: string
  /** The allowed values. The first is the lab's default. */
  readonly values: readonly string[]
}

/** Values by setting name. */
export type Settings = Readonly<Record<string, string>>

export interface Link {
  readonly title: string
  readonly url: string
}

export interface Step {
  /** The text that is shown before the step runs. */
  readonly narration: string
  /** Asked after the narration. `run` returns the observed choice as an `answer` finding. */
  readonly prediction?: Prediction
  /** The console page that shows the result, such as `topics/orders` (default: the diagram). */
  readonly consolePage?: string
  readonly run: () => Promise<readonly Finding[]>
}

export interface Prediction {
  readonly question: string
  readonly choices: readonly string[]
}

export const yesOrNo = (question: string): Prediction => ({ question, choices: YES_OR_NO })

/** Returns the console page with a lab's diagram. */
export const diagramPage = ({ topics }: Lab): string => `diagram?topics=${topics.join()}`

/**
 * Adds the defaults to the learner's settings.
 * @throws RangeError if the lab does not list a name or a value
 */
export function resolveSettings({ name: lab, settings }: Lab, given: Settings = {}): Settings {
  for (const [name, value] of Object.entries(given)) {
    const values = settings.find((setting) => setting.name === name)?.values
    if (values === undefined) {
      const names = settings.map((setting) => setting.name).join(', ')
      throw new RangeError(`lab ${lab} has no setting '${name}'; its settings are: ${names}`)
    }
    if (!values.includes(value)) {
      throw new RangeError(`${name} must be one of ${values.join(', ')}, got '${value}'`)
    }
  }
  return Object.fromEntries(settings.map(({ name, values }) => [name, given[name] ?? values[0]!]))
}
