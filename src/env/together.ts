/**
 * Has one call of `schedule` serve all tasks that are given until it calls back, in their order. Node's work around
 * each tick and each immediate is some percent of a small request.
 *
 * @param schedule as `nextTick` or `setImmediate`
 */
export function together(schedule: (run: () => void) => void): (task: () => void) => void {
  let due: (() => void)[] = []
  const run = (): void => {
    const tasks = due
    due = []
    for (const task of tasks) task()
  }
  return (task) => {
    if (due.push(task) === 1) schedule(run)
  }
}
