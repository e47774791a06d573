import type { CommandContext } from '../../context/command.ts'
import type { Options } from '../../parsing/options.ts'

export const aclOptions = {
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
    help: 'Resource pattern type: literal or prefixed; to list or delete, also match or any (default: literal; any in a list, or without a resource name)',
  },
  host: { value: 'IP', help: 'Select a client address', multiple: true },
} satisfies Options

export type AclOptions = typeof aclOptions
export type AclCall = CommandContext<AclOptions>
