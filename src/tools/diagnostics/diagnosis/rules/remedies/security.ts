import { type AclGrant, aclEntries, flowYaml } from '../../../acls/acl-text.ts'
import type { MissingAcl, Remedy, RemedyContext } from './remedy.ts'

const MAX_ACLS = 4
/** `samsa acls create` would read these names as a list, and allow other resources. */
const NOT_LITERAL = /,|^\s|\s$/
const NAMED_TYPES: readonly string[] = ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID']

export const createAcls: Remedy = (context) => {
  const { acls = [], hasDeclaredAcls } = context
  const sentences = [...new Set(acls.flatMap((acl) => sentenceFor(acl, context) ?? []))]
  return [
    acls.some(({ operations }) => operations.includes('IDEMPOTENT_WRITE')) &&
      'An idempotent producer needs write access to its topics, and then no ACL on the cluster.',
    sentences.length === 0 && 'Create an ACL that allows the operation.',
    ...sentences.slice(0, MAX_ACLS),
    hasDeclaredAcls && 'Then restart samsa. In a test, `acls` is an option of the broker.',
    'Remove any ACL that denies the operation.',
    `To find all ACLs of a service, run it once on samsa without ACLs, and then ${context.command('acls needed')}.`,
  ]
}

function sentenceFor(acl: MissingAcl, context: RemedyContext): string | undefined {
  const operation = optionText(acl.operations[0]!)
  if (operation === 'idempotent-write') return undefined
  const type = optionText(acl.resourceType).replace('-', ' ')
  if (acl.isRandom)
    return `The ${type} seems to be random, so its ACL would not match the next run. Give it a fixed prefix in the service, and allow ${operation} on that prefix.`
  const condition = `To allow ${operation} on the ${type}`
  // A start replaces all ACLs with the declared ones.
  if (context.hasDeclaredAcls)
    return `${condition}, add \`- ${flowYaml(aclEntries(acl)[0])}\` to \`acls\` in the project file.`
  const resource = resourceOptions(acl)
  if (resource === undefined) return undefined
  const options = ['--principal', acl.principal, '--operation', operation, ...resource]
  const name = acl.resourceType === 'CLUSTER' ? 'acls create --cluster' : 'acls create'
  return `${condition}, run ${context.command(name, [], options)} as an administrator.`
}

const optionText = (name: string): string => name.toLowerCase().replaceAll('_', '-')

/** Returns undefined if the command cannot name the resource. */
function resourceOptions(acl: AclGrant): readonly string[] | undefined {
  const { resourceType, resourceName, patternType } = acl
  if (resourceType === 'CLUSTER') return []
  if (!NAMED_TYPES.includes(resourceType) || NOT_LITERAL.test(resourceName)) return undefined
  const pattern = patternType === 'PREFIXED' ? ['--pattern', 'prefixed'] : []
  return [`--${optionText(resourceType)}`, resourceName, ...pattern]
}
