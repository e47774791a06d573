// The messages between the page and the worker that runs its cluster.

import type { ExchangeDescription } from '../capture/explain/story/story.ts'
import type { FrameView } from '../capture/views.ts'
import type { Finding, SentRequest } from '../labs/finding.ts'
import type { Lab, LabHeading, Settings, Step } from '../labs/lab.ts'
import type { Override } from '../labs/overrides.ts'

export type Speed = 'slow' | 'narrated' | 'real' | 'fast'
export type Acks = '0' | '1' | 'all'

/** The sandbox's topic. */
export const TOPIC = 'orders'
/** The maximum counts in the sandbox, which keep the diagram readable. `consumers` is per group. */
export const LIMITS = { brokers: 5, partitions: 6, producers: 3, groups: 3, consumers: 4 } as const

/** A lab with its settings or, without `lab`, the sandbox. */
export interface Activity {
  readonly lab?: string
  readonly settings?: Settings
}

export type SandboxCommand =
  | { readonly type: 'addBroker' | 'addProducer' | 'addGroup' | 'spreadReplicas' }
  | { readonly type: 'removeProducer' | 'removeConsumer' | 'removeGroup'; readonly name: string }
  | { readonly type: 'addConsumer'; readonly group: string }
  | { readonly type: keyof TopicState; readonly value: number }
  | { readonly type: 'configure'; readonly name: string; readonly config: Partial<ProducerConfig> }
  | { readonly type: 'send'; readonly name: string; readonly key: string; readonly value: string }

export type Command =
  | { readonly type: 'open'; readonly activity: Activity }
  | { readonly type: 'pause' | 'play' | 'step' }
  /** Starts the clock if it stopped only because a lab is between steps. */
  | { readonly type: 'wake' | 'rest' }
  | { readonly type: 'speed'; readonly speed: Speed }
  | { readonly type: 'hidden'; readonly isHidden: boolean }
  | { readonly type: 'runStep'; readonly byRequest: boolean }
  | { readonly type: 'sandbox'; readonly command: SandboxCommand }
  | ({ readonly type: 'request' } & ConsoleRequest)
  | { readonly type: 'abandon'; readonly id: number }

export interface ConsoleRequest {
  readonly id: number
  readonly method: string
  readonly target: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

export interface ConsoleResponse {
  readonly id: number
  readonly status: number
  readonly body: string | Uint8Array<ArrayBuffer>
}

/** The target of a {@link ConsoleRequest} with an {@link EditorInput}, which the worker handles itself. */
export const EDITOR_PATH = '/frame-editor'

/** A request as bytes or as fields. Without `send`, it is only annotated. */
export type EditorInput = { readonly send?: boolean } & (
  | { readonly hex: string }
  | { readonly api: string; readonly version: number; readonly body: Record<string, unknown> }
)

/** A frame that includes its size prefix. */
export type EditorFrame = Required<FrameView>

export interface EditorOutput {
  readonly request: EditorFrame
  /** The request's fields, if it can be decoded. */
  readonly body: unknown
  readonly sent?: SentRequest
  readonly response?: EditorFrame | undefined
}

export type Report = { readonly state: EngineState } | { readonly response: ConsoleResponse }

/** The worker reports only the members that changed. */
export interface EngineState {
  readonly course?: readonly { readonly title: string; readonly labs: readonly LabOutline[] }[]
  /** Defined once the cluster is running. */
  readonly time?: TimeState
  readonly lab?: LabState
  readonly sandbox?: SandboxState
  readonly failure?: string
}

export type Publish = (state: EngineState) => void

export interface LabOutline
  extends LabHeading,
    Partial<Omit<Lab, keyof LabHeading | 'steps' | 'cluster'>> {
  readonly terminalOnly?: string
}

export interface TimeState {
  readonly isPaused: boolean
  /** Virtual time since the cluster became ready. */
  readonly elapsedMs: number
  readonly caption: Caption | undefined
  /** Unix time in ms of the earliest request to draw: just before the caption, or the start of a finished lab step. */
  readonly arrowsSinceMs: number
}

/** A sentence about a captured request. */
export interface Caption extends Pick<ExchangeDescription, 'text' | 'tone'> {
  /** The request's number in the inspector. */
  readonly number: number
  readonly api: string
  /** For example `broker 1`. */
  readonly receiver: string
}

export interface LabState {
  readonly settings: Settings
  readonly overrides: readonly Override[]
  readonly steps: readonly Omit<Step, 'run'>[]
  /** The findings of each finished step. */
  readonly results: readonly (readonly Finding[])[]
  readonly status: 'ready' | 'running' | 'passed' | 'failed'
  /** The error that ended the current step. */
  readonly error?: string
}

export interface TopicState {
  readonly partitions: number
  readonly replicationFactor: number
  readonly minInsyncReplicas: number
}

export interface ProducerConfig {
  readonly acks: Acks
  readonly isContinuous: boolean
}

/** The latest result that a client received. */
export interface Outcome {
  readonly text: string
  readonly isError?: boolean
}

export interface ClientState {
  readonly name: string
  readonly outcome: Outcome
}

export interface SandboxState {
  readonly brokers: number
  /** Undefined if the topic was deleted, or no broker is running. */
  readonly topic: TopicState | undefined
  readonly producers: readonly (ClientState & ProducerConfig)[]
  readonly groups: readonly { readonly name: string; readonly consumers: readonly ClientState[] }[]
  /** The number of commands that are waiting for the cluster. */
  readonly pending: number
  /** The error of the last command. */
  readonly error: string | undefined
}
