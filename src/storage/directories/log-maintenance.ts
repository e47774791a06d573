import { runInSlices, type Slices } from '../../env/time/scheduler.ts'
import type { LogContext } from '../log/log-context.ts'
import type { PartitionLog } from '../log/partition-log.ts'

/** Number of idle logs to check before yielding to the event loop. */
export const LOGS_PER_SLICE = 128

/** A periodic task for each log. */
export interface MaintenanceTask {
  /** Yields after each expensive step. */
  run(log: PartitionLog): Slices<unknown>
  /** Handles an error from {@link run}. The remaining logs are visited unless this throws. */
  onError(log: PartitionLog, error: unknown): void
}

/** Runs the task on each log that has files, yielding to the event loop. A virtual clock waits for it. */
export function visitLogs(
  { disk, clock }: Pick<LogContext, 'disk' | 'clock'>,
  logs: readonly PartitionLog[],
  task: MaintenanceTask,
): Promise<void> {
  const visited = runInSlices(disk, visit(logs, task))
  clock.waitFor?.(visited)
  return visited
}

function* visit(logs: readonly PartitionLog[], task: MaintenanceTask): Slices<void> {
  for (let at = 0; at < logs.length; at++) {
    if (at > 0 && at % LOGS_PER_SLICE === 0) yield
    const log = logs[at]!
    if (log.segmentCount === 0 || log.offline) continue
    try {
      yield* task.run(log)
    } catch (error) {
      task.onError(log, error)
    }
  }
}
