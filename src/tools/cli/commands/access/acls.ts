import type { NeededAcls } from '../../../embedded/options/needed-acls.ts'
import { type CommandForm, withOptions } from '../../context/command.ts'
import type { OptionSet } from '../../parsing/options.ts'
import { ACL_FORMATS, type AclFormat, neededAclLines } from '../../terminal/needed-acls.ts'
import { aclOptions } from './acl-options.ts'

const operations = () => import('./acl-operations.ts')

const spellings: Omit<OptionSet, 'options'> = {
  aliases: {
    '-p': '--principal',
    '-o': '--operation',
    '-a, --allow': '--permission=allow',
    '--deny': '--permission=deny',
    '--resource-pattern-type': '--pattern',
    '--no-confirm, --force': '',
  },
  hints: {
    '--user': 'use --principal USER',
    '--allow-host, --deny-host': 'use --host IP',
    '--producer': 'use --operation write,describe,create',
    '--consumer': 'use --operation read,describe with --topic and --group',
  },
}

export const aclCommands: readonly CommandForm[] = [
  withOptions({
    words: 'acls',
    help: 'List the ACLs that match the options',
    options: aclOptions,
    ...spellings,
    run: async (call) => (await operations()).listAcls(call),
  }),
  withOptions({
    words: 'acls needed',
    help: 'Print the fewest ACLs that allow what clients have done since a samsa broker started',
    options: {
      user: { value: 'USER', help: 'Select one user' },
      client: {
        value: 'PREFIX',
        help: 'Select the clients without a login whose client id starts with this text',
      },
      as: { value: 'USER', help: 'Grant the ACLs of all selected clients to this user' },
      format: {
        value: 'FORMAT',
        choices: ACL_FORMATS,
        help: 'Output format: project, for the project file, or kafka-acls, for a shell script (default: project)',
      },
    },
    aliases: { '--principal': '--user' },
    examples: [
      [
        'samsa acls needed --as billing --format kafka-acls',
        'Print the commands that grant them to the user billing',
      ],
    ],
    sendsRequests: false,
    run: async (call) => {
      const query = { user: call.value('user'), client: call.value('client'), as: call.value('as') }
      const json = await call.api.get<NeededAcls>('/acls/needed', query)
      if (!json.isComplete) call.setExitCode?.(1)
      return { json, lines: neededAclLines(json, (call.value('format') ?? 'project') as AclFormat) }
    },
  }),
  withOptions({
    words: 'acls create',
    help: 'Create an ACL for each principal, operation and resource (default: allow, literal, any host)',
    options: aclOptions,
    ...spellings,
    examples: [
      [
        'samsa acls create --principal alice --operation read --topic orders --group billing',
        'Let alice consume a topic in a group',
      ],
    ],
    run: async (call) => (await operations()).addAcls(call),
  }),
  withOptions({
    words: 'acls delete',
    help: 'Delete the matching ACLs; a resource name selects only literal ones, unless you add --pattern',
    options: aclOptions,
    ...spellings,
    run: async (call) => (await operations()).removeAcls(call),
  }),
]
