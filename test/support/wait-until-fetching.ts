import type { RunningBrokers } from '../../src/index.ts'
import type { ConditionWaiter } from '../../src/tools/embedded/api/condition-waiter.ts'

/** Like `waitForAssignment`, but earlier records remain the group's input, as in a test that sleeps instead. */
export async function waitUntilFetching(brokers: RunningBrokers, groupId: string): Promise<void> {
  await (Reflect.get(brokers, 'waiting') as ConditionWaiter).assignment(groupId)
}
