import type { Finding } from './finding.js'
import type { LabClusterOptions, Stage } from './stage.js'

/** A small experiment on a real cluster, narrated and checked step by step. */
export interface Lab {
  /** The name in `samsa lab NAME`. */
  readonly name: string
  readonly title: string
  /** The lab's lesson, in a sentence or two. */
  readonly summary: string
  /** Cluster options. The default is one broker. */
  readonly cluster?: LabClusterOptions
  /** Returns the steps, which run in order and can share this function's local variables. */
  readonly steps: (stage: Stage) => readonly Step[]
}

export interface Step {
  /** The text that is printed before the step runs. */
  readonly narration: string
  /** The console page that shows the result, such as `topics/orders`. */
  readonly consolePage?: string
  readonly run: () => Promise<readonly Finding[]>
}
