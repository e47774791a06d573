import type { Clock } from '../../../src/env/time/clock.ts'
import type { RaftCore } from '../../../src/raft/core/core.ts'
import type { LogView } from '../../../src/raft/core/log-view.ts'
import type { RaftDriver } from '../../../src/raft/driver.ts'
import type { ReplicaKey } from '../../../src/raft/voter-set.ts'
import type { StateMachine } from './state-machine.ts'

/** One replica while its process runs. */
export interface ObservedReplica {
  readonly nodeId: number
  /** Increases with every start of the node. */
  readonly incarnation: number
  readonly key: ReplicaKey
  readonly clock: Clock
  readonly core: RaftCore
  readonly driver: RaftDriver
  readonly machine: StateMachine
}

/**
 * Returns whether the log durably holds all entries before `endOffset`.
 * @param epoch the epoch of the last entry before `endOffset`
 */
export function hasAllBefore(log: LogView, endOffset: number, epoch: number): boolean {
  if (log.durableEndOffset < endOffset) return false
  return endOffset <= log.startOffset || log.epochAt(endOffset - 1) === epoch
}
