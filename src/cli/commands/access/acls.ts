import type { CommandForm } from '../../context/command.js'
import type { OptionSet, Options } from '../../parsing/options.js'

const operations = () => import('./acl-operations.js')

const selection: Options = {
  principal: { value: 'USER', help: 'Select a principal; alice means User:alice', multiple: true },
  permission: {
    value: 'TYPE',
    choices: ['allow', 'deny'],
    help: 'Permission of --principal: allow or deny',
  },
  'allow-principal': { value: 'USER', help: 'Select an allowed principal', multiple: true },
  'deny-principal': { value: 'USER', help: 'Select a denied principal', multiple: true },
  operation: {
    value: 'NAME',
    help: 'Select operations, such as read,describe or all',
    multiple: true,
  },
  topic: { value: 'TOPIC', help: 'Select a topic', multiple: true },
  group: { value: 'GROUP', help: 'Select a group', multiple: true },
  'transactional-id': { value: 'ID', help: 'Select a transactional ID', multiple: true },
  cluster: { help: 'Select the cluster' },
  pattern: {
    value: 'TYPE',
    choices: ['literal', 'prefixed', 'match', 'any'],
    help: 'Resource pattern type: literal or prefixed; to list or delete, also match or any',
  },
  host: { value: 'IP', help: 'Select a client address', multiple: true },
}

const spellings: OptionSet = {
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
  {
    words: 'acls',
    help: 'List the ACLs that match the options',
    options: selection,
    ...spellings,
    run: async (call) => (await operations()).listAcls(call),
  },
  {
    words: 'acls create',
    help: 'Create an ACL for each principal, operation and resource (default: allow, literal, any host)',
    options: selection,
    ...spellings,
    examples: [
      [
        'samsa acls create --principal alice --operation read --topic orders --group billing',
        'Let alice consume a topic in a group',
      ],
    ],
    run: async (call) => (await operations()).addAcls(call),
  },
  {
    words: 'acls delete',
    help: "Delete the ACLs that 'samsa acls' lists with the same options",
    options: selection,
    ...spellings,
    run: async (call) => (await operations()).removeAcls(call),
  },
]
