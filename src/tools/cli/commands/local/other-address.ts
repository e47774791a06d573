import type { CommandContext } from '../../context/command.ts'
import { type BrokerState, localAddressOf } from '../../discovery/broker-record.ts'

/**
 * Warns if the shell has another local address than that of the project's broker, as after `eval` in another
 * worktree. Applications prefer the variable to their `.env` file.
 */
export function warnAboutOtherAddress(
  state: BrokerState,
  { environment, notify }: Pick<CommandContext, 'environment' | 'notify'>,
): void {
  const inherited = environment.KAFKA_BOOTSTRAP_SERVERS ?? ''
  const port = /^(?:localhost|127\.0\.0\.1):(\d+)/.exec(inherited)?.[1]
  const own = localAddressOf(state)
  if (port === undefined || own.split(',').some((each) => each.endsWith(`:${port}`))) return
  notify(
    `warning: KAFKA_BOOTSTRAP_SERVERS is ${inherited} in this shell, so its applications do not connect to this project's broker at ${own}. Run: eval "$(samsa env)"`,
  )
}
