import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.ts'
import {
  type Denial,
  DenialLog,
  MAX_DENIALS,
  PERIOD_MS,
} from '../../../../src/security/acl/denial-log.ts'
import { AclOperation, ResourceType } from '../../../../src/security/authorizer.ts'
import { assertMatch } from '../../../support/assert-match.ts'

const DENIAL: Denial = {
  subject: { principal: 'User:a', clientAddress: '::1', apiKey: 0 },
  operation: AclOperation.READ,
  type: ResourceType.TRANSACTIONAL_ID,
  resourceName: 'abc',
  acl: undefined,
}
const RULE = {
  id: 'id',
  resourceType: 5,
  resourceName: 'ab',
  patternType: 4,
  principal: 'User:a',
  host: '*',
  operation: 3,
  permissionType: 2,
}

function logOf() {
  const entries: [fields: object, text: string][] = []
  const clock = new VirtualClock(0)
  const log = (fields: object, text: string) => entries.push([fields, text])
  const logger = { ...silentLogger, info: log, warn: log }
  return { entries, clock, denials: new DenialLog(logger, clock) }
}

t.test('logs denials in the format of Apache Kafka', async (t) => {
  const { entries, denials } = logOf()
  denials.add({ ...DENIAL, acl: RULE })
  denials.add(DENIAL)
  const start =
    'Principal = User:a is Denied operation = READ from host = 0:0:0:0:0:0:0:1 ' +
    'on resource = TransactionalId:LITERAL:abc for request = Produce based on rule '
  t.strictSame(
    entries.map(([, text]) => text),
    [
      `${start}MatchingAcl(acl=StandardAcl[resourceType=TRANSACTIONAL_ID, resourceName=ab, ` +
        'patternType=PREFIXED, principal=User:a, host=*, operation=READ, permissionType=DENY])',
      `${start}DefaultDeny`,
    ],
  )
})

t.test('repeated denials cannot flood the log', async (t) => {
  const { entries, clock, denials } = logOf()
  for (let i = 0; i < 5; i++) denials.add(DENIAL)
  t.equal(entries.length, 1)
  clock.advanceTo(PERIOD_MS)
  denials.add(DENIAL)
  t.strictSame(entries[1]![0], { moreDenials: 4 })
  for (let i = 0; i < 2 * MAX_DENIALS; i++) denials.add({ ...DENIAL, resourceName: `${i}` })
  t.equal(entries.length, 1 + MAX_DENIALS)
})

t.test('warns about a non-super user before the ACLs are loaded', async (t) => {
  const { entries, denials } = logOf()
  denials.addNotReady(DENIAL.subject)
  denials.addNotReady(DENIAL.subject)
  assertMatch(t, entries, [
    [{}, /^Denied User:a at ::1 because .* must be listed in super\.users$/],
  ])
  t.equal(entries.length, 1)
})

t.test('escapes and truncates names', async (t) => {
  const { entries, denials } = logOf()
  denials.add({ ...DENIAL, resourceName: `a\nb${'c'.repeat(32_000)}` })
  t.match(entries[0]![1], /LITERAL:a\\u000abc+… for request/)
  t.ok(entries[0]![1].length < 600)
})
