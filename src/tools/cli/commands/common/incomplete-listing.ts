import { incompleteText } from '../../../admin/inspect/coordinators.ts'
import type { MissingPart } from '../../../admin/models.ts'
import type { Of } from '../../../http/schema.ts'
import type { CommandContext } from '../../context/command.ts'

/** Scripts rely on the exit code when a request fails. A group with hidden topics is normal for a user with few permissions. */
function isFailure({ nodeId, groupId, error }: Of<typeof MissingPart>): boolean {
  return nodeId !== undefined || (groupId !== undefined && error !== 'TOPIC_AUTHORIZATION_FAILED')
}

/** @param subject `groups` or `transactions` */
export async function warnIfIncomplete(
  call: CommandContext,
  subject: string,
  missing: readonly Of<typeof MissingPart>[] | undefined,
): Promise<void> {
  if (missing === undefined) return
  const reasons = missing.map(({ message }) => message)
  call.notify(`warning: the ${incompleteText(subject, reasons)}`)
  if (missing.some(isFailure)) call.setExitCode?.(1)
  const lostQuorum = await call.describeLostQuorum()
  if (lostQuorum !== undefined) call.notify(lostQuorum)
}
