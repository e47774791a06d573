import { type CommandForm, withOptions } from '../../context/command.js'
import type { OptionSet } from '../../parsing/options.js'
import { aclOptions } from './acl-options.js'

const operations = () => import('./acl-operations.js')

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
    help: "Delete the ACLs that 'samsa acls' lists with the same options",
    options: aclOptions,
    ...spellings,
    run: async (call) => (await operations()).removeAcls(call),
  }),
]
