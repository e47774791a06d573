import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { type Acl, AclIndex } from '../../../src/metadata/acl-index.ts'

const TOPIC = 2
const PREFIXED = 4
const NAMES = ['a', 'ab', 'abc', 'abd', 'b', '*', '*a']

const idsOf = (acls: Iterable<Acl>): string[] => [...acls].map(({ id }) => id).sort()

/** Checks whether an ACL applies to a resource name, by Apache Kafka's rules. */
function appliesTo({ resourceName, patternType }: Acl, name: string): boolean {
  if (patternType === PREFIXED) return name.startsWith(resourceName)
  return resourceName === name || (resourceName === '*' && !name.startsWith('*'))
}

t.test('lookups stay correct after arbitrary changes', async (t) => {
  const random = seededRandom(1913)
  const oneOf = <T>(list: readonly T[]): T => list[random.int(list.length)]!
  const index = new AclIndex()
  const acls: Acl[] = []
  for (let step = 0; step < 2000; step++) {
    if (random.int(3) === 0 && acls.length > 0) {
      index.remove(acls.splice(random.int(acls.length), 1)[0]!)
    } else {
      const acl = {
        id: `${step}`,
        resourceType: TOPIC + random.int(2),
        resourceName: oneOf(NAMES),
        patternType: PREFIXED - random.int(2),
        principal: oneOf(['User:a', 'User:b']),
        host: oneOf(['*', '10.0.0.1']),
        operation: 3 + random.int(3),
        permissionType: 3,
      }
      const exists = acls.some(
        (each) => JSON.stringify({ ...each, id: acl.id }) === JSON.stringify(acl),
      )
      if (index.has(acl) !== exists)
        t.fail(`step ${step}: has() is wrong for ${JSON.stringify(acl)}`)
      if (exists) continue
      acls.push(acl)
      index.add(acl)
    }
    const name = oneOf(NAMES)
    const covering = index.covering(TOPIC, name).flatMap((each) => [...each.values()].flat())
    const expected = acls.filter((acl) => acl.resourceType === TOPIC && appliesTo(acl, name))
    if (idsOf(covering).join() !== idsOf(expected).join()) t.fail(`step ${step}: ACLs of ${name}`)
    const own = acls.filter(({ principal }) => principal === 'User:a')
    if (idsOf(index.of('User:a')).join() !== idsOf(own).join())
      t.fail(`step ${step}: ACLs of a user`)
  }
  for (const acl of acls) index.remove(acl)
  for (const name of NAMES) t.strictSame(index.covering(TOPIC, name), [])
  t.equal(index.of('User:a').size, 0)
})
