// The client bundle is the command without the broker, and loads faster. `scripts/build/command.ts` lists the
// modules that it omits. The full bundle runs every command, so a name that is missing here costs only time.

/** First arguments, in the singular, whose commands import no omitted module. */
const CLIENT_COMMANDS = [
  '--help',
  '--version',
  'acl',
  'broker',
  'completion',
  'config',
  'consume',
  'export',
  'generate',
  'group',
  'import',
  'produce',
  'record',
  'resend',
  'schema',
  'topic',
  'transaction',
  'user',
]

/** Matches the commands whose arguments only the full bundle can complete. */
const COMPLETED_BY_FULL_BUNDLE = /(^|\s)(lab|tool)s?(\s|$)/

export function fitsClientBundle(args: readonly string[]): boolean {
  const name = (args[0] ?? '').replace(/s$/, '')
  if (name === 'completion' && args.some((word) => COMPLETED_BY_FULL_BUNDLE.test(word)))
    return false
  return CLIENT_COMMANDS.includes(name)
}
