import { t } from '#tap'
import { type AclRow, searchAcls } from '../../../../src/tools/console/acl-search.ts'

function rule(text: string): AclRow {
  const [user, permission, operation, name] = text.split(' ') as [string, string, string, string]
  const isPrefix = name.endsWith('+')
  return {
    principal: `User:${user}`,
    permission,
    operation,
    resourceType: 'TOPIC',
    patternType: isPrefix ? 'PREFIXED' : 'LITERAL',
    resourceName: name.replace('+', ''),
    host: '*',
  }
}

const RULES = [
  'alice ALLOW WRITE orders',
  'alice DENY WRITE ord+',
  'alice ALLOW READ payments',
  'alice DENY ALL *',
  '* ALLOW WRITE orders',
  'bob ALLOW WRITE *',
]
const acls = RULES.map(rule)
const found = (search: string): number[] =>
  searchAcls(acls, search).map((each) => acls.indexOf(each))

t.test('finds every rule that applies, and no other', async (t) => {
  t.strictSame(found('alice orders write '), [0, 1, 3, 4])
  t.strictSame(found('alice'), [0, 1, 2, 3, 4])
  t.strictSame(found('payments describe'), [2, 3, 5])
  t.strictSame(found('deny'), [1, 3])
})

t.test('a whole name does not select longer names, but the start of one does', async (t) => {
  const similar = ['alice ALLOW READ orders', 'alice2 ALLOW READ orders2'].map(rule)
  for (const search of ['alice', 'User:alice', 'orders'])
    t.strictSame(searchAcls(similar, search), [similar[0]], search)
  t.strictSame(searchAcls(similar, 'ali'), similar)
})
