// The interface between the disturber and the handlers of the disturbances.
import type { HandlerResponse } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import type { ErrorName } from '../../../protocol/errors.ts'
import type { Step, Traffic } from '../evidence/traffic.ts'
import type { RequestDisturbance } from '../planning/plan.ts'
import type { Supervisor } from '../trial/supervisor.ts'
import type { TrialClock } from '../trial/trial-clock.ts'
import type { HeldPartitions } from './held-partitions.ts'
import type { Leadership } from './leadership.ts'
import type { Members } from './members.ts'

export type Response = HandlerResponse<unknown>

/** A step in flight. */
export interface Call {
  readonly exchange: Exchange
  readonly step: Step
  /** Passes the request to the broker, unless its client is disconnected. */
  readonly apply: () => Promise<Response>
  /** Builds an error response instead. */
  readonly refuse: (error: ErrorName) => Promise<Response>
}

export interface DisturbanceContext {
  readonly clock: TrialClock
  readonly traffic: Pick<Traffic, 'numberOf' | 'commitTimer'>
  readonly members: Members
  readonly held: Pick<HeldPartitions, 'withhold' | 'wake'>
  /** Present if the plan stops the service. */
  readonly service?: Supervisor | undefined
  /** Present if the plan needs a cluster. */
  readonly leadership?: Leadership | undefined
  /** Ends the trial without a result, because the disturbance does not apply to the service. */
  skip(reason: string): void
  /** Kills the service. Requests that it has already sent are lost. */
  kill(): Promise<Response>
  startOutage(ms: number): void
  /** Calls `onInterrupt` of the disturbances that have fired. */
  interrupt(): void
  /** Routes all steps to `handle` until `end` resolves. No other disturbance fires in that time. */
  divertUntil(end: Promise<unknown>, handle: (call: Call) => Promise<Response>): void
  /** Fires the next disturbance if it is due at this step, and otherwise applies the step. */
  next(call: Call): Promise<Response>
}

export interface DisturbanceHandler {
  /** Called before each Produce step while this disturbance is the next to fire. */
  beforeProduce?(): Promise<void>
  fire(call: Call): Promise<Response>
  /** Called after firing. Returns the maximum number of records in the next Fetch response, if any. */
  maxRecords?(): number | undefined
  /** Called after firing, when the broker has accepted a commit. */
  onCommit?(): void
  /** Called after firing. The heartbeat waits for the result. */
  onHeartbeat?(): Promise<void>
  /** Called after firing, when the service is killed, rejoins or receives an injected error. */
  onInterrupt?(): void
}

export type Factory = (
  disturbance: RequestDisturbance,
  context: DisturbanceContext,
) => DisturbanceHandler

export function signal(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve!: () => void
  const promise = new Promise<void>((settle) => {
    resolve = settle
  })
  return { promise, resolve }
}
