import type { Remedy } from './remedy.js'

const MAX_COMMANDS = 4

export const createAcls: Remedy = ({ acls = [], command }) => {
  const sentences = acls.map(({ principal, operation, resource, name }) => {
    const options = ['--principal', principal, '--operation', operation, `--${resource}`, name]
    return `If it may ${operation} the ${resource.replace('-', ' ')}, run ${command('acls create', [], options)}.`
  })
  return [
    acls.length === 0 &&
      'Create an ACL that allows the operation. An idempotent producer needs write access to a topic.',
    ...[...new Set(sentences)].slice(0, MAX_COMMANDS),
    'Remove any ACL that denies the operation.',
  ]
}
