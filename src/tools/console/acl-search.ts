/** An ACL binding, with Kafka's enum names. */
export interface AclRow {
  readonly principal: string
  readonly permission: string
  readonly operation: string
  readonly resourceType: string
  readonly patternType: string
  readonly resourceName: string
  readonly host: string
}

/** The operations that an ALLOW rule also permits. */
const IMPLIED: Readonly<Record<string, string>> = {
  READ: 'describe',
  WRITE: 'describe',
  DELETE: 'describe',
  ALTER: 'describe',
  ALTER_CONFIGS: 'describe_configs',
}
const OPERATION =
  /^(read|write|create|delete|alter|describe|cluster_action|(alter|describe)_configs|idempotent_write)$/
const KEYWORD = /^(allow|deny|all|literal|prefixed|topic|group|cluster|transactional_id)$/

/** Returns the rules that contain each word, or that apply to it through a prefix, a wildcard or their operation. */
export function searchAcls(acls: readonly AclRow[], search: string): AclRow[] {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean)
  const tests = words.map((word) => wordTest(word, acls))
  return acls.filter((acl) => tests.every((test) => test(acl)))
}

function wordTest(word: string, acls: readonly AclRow[]): (acl: AclRow) => boolean {
  const contains = (acl: AclRow): boolean =>
    Object.values(acl).join(' ').toLowerCase().includes(word)
  if (KEYWORD.test(word)) return contains
  if (OPERATION.test(word)) {
    return (acl) =>
      contains(acl) ||
      acl.operation === 'ALL' ||
      (acl.permission === 'ALLOW' && IMPLIED[acl.operation] === word)
  }
  const hasPrefix = ({ patternType, resourceName }: AclRow): boolean =>
    patternType === 'PREFIXED' && word.startsWith(resourceName.toLowerCase())
  // A whole name does not select the longer names that contain it.
  const isName = acls.some((acl) => namesOf(acl).includes(word))
  const matches = (name: string): boolean => (isName ? name === word : name.includes(word))
  // A wildcard applies to a word unless the rules use that word only in the other role.
  const isPrincipal = acls.some((acl) => principalNames(acl).some(matches))
  const isResource = acls.some((acl) => hasPrefix(acl) || matches(acl.resourceName.toLowerCase()))
  return (acl) =>
    (isName ? namesOf(acl).includes(word) : contains(acl)) ||
    hasPrefix(acl) ||
    (acl.principal === 'User:*' && (isPrincipal || !isResource)) ||
    (acl.resourceName === '*' && (isResource || !isPrincipal))
}

/** Returns the principal with and without its type, in lower case. */
function principalNames({ principal }: AclRow): string[] {
  const name = principal.toLowerCase()
  return [name, name.slice(name.indexOf(':') + 1)]
}

const namesOf = (acl: AclRow): string[] => [...principalNames(acl), acl.resourceName.toLowerCase()]
