import type { Clock } from '../../../src/env/time/clock.js'
import type { RaftCore } from '../../../src/raft/core/core.js'
import type { LogView } from '../../../src/raft/core/log-view.js'
import type { RaftDriver } from '../../../src/raft/driver.js'
import type { ReplicaKey } from '../../../src/raft/voter-set.js'
import type { StateMachine } from './state-machine.js'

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
