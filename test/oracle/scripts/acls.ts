import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const TOPIC = 2
const LITERAL = 3
const READ = 3
const ALLOW = 3

const FILTER = {
  resourceTypeFilter: TOPIC,
  resourceNameFilter: 'orders',
  patternTypeFilter: LITERAL,
  principalFilter: null,
  hostFilter: null,
  operation: READ,
  permissionType: ALLOW,
}
const CREATION = {
  resourceType: TOPIC,
  resourceName: 'orders',
  resourcePatternType: LITERAL,
  principal: 'User:alice',
  host: '*',
  operation: READ,
  permissionType: ALLOW,
}

/** Boundary values of each enumeration. 0 is UNKNOWN and 1 is ANY. */
const RESOURCE_TYPES = [-1, 0, 1, 7, 8]
const PATTERN_TYPES = [0, 1, 2, 4, 5]
const OPERATIONS = [0, 1, 15, 16]
const PERMISSIONS = [0, 1, 2, 4]

/** ACL requests to a broker without an authorizer. */
export const acls: Script = {
  name: 'acls',
  async run(t) {
    for (const version of versionsOf(ApiKey.DescribeAcls)) {
      await describe(t, 'a topic [SECURITY_DISABLED]', version)
      await describe(t, 'everything [SECURITY_DISABLED]', version, {
        resourceTypeFilter: 1,
        resourceNameFilter: null,
        patternTypeFilter: 1,
        operation: 1,
        permissionType: 1,
      })
    }
    for (const version of versionsOf(ApiKey.CreateAcls)) {
      await create(t, 'nothing', version)
      await create(t, 'one [SECURITY_DISABLED]', version, {})
      await create(
        t,
        'two ACLs, one with an invalid principal [SECURITY_DISABLED]',
        version,
        {},
        { principal: 'alice' },
      )
    }
    for (const version of versionsOf(ApiKey.DeleteAcls)) {
      await remove(t, 'nothing', version)
      await remove(
        t,
        'two filters, one for any resource type [SECURITY_DISABLED]',
        version,
        {},
        { resourceTypeFilter: 1 },
      )
    }
    await enumerate(t)
  },
}

async function enumerate(t: Session): Promise<void> {
  for (const code of RESOURCE_TYPES) {
    await describe(t, `resource type ${code}`, 3, { resourceTypeFilter: code })
    await create(t, `resource type ${code}`, 3, { resourceType: code })
    await remove(t, `resource type ${code}`, 3, {}, { resourceTypeFilter: code })
  }
  for (const code of PATTERN_TYPES) {
    await describe(t, `pattern type ${code}`, 3, { patternTypeFilter: code })
    await create(t, `pattern type ${code}`, 3, { resourcePatternType: code })
    await remove(t, `pattern type ${code}`, 3, {}, { patternTypeFilter: code })
  }
  for (const code of OPERATIONS) {
    await describe(t, `operation ${code}`, 3, { operation: code })
    await create(t, `operation ${code}`, 3, { operation: code })
    await remove(t, `operation ${code}`, 3, {}, { operation: code })
  }
  for (const code of PERMISSIONS) {
    await describe(t, `permission ${code}`, 3, { permissionType: code })
    await create(t, `permission ${code}`, 3, { permissionType: code })
    await remove(t, `permission ${code}`, 3, {}, { permissionType: code })
  }
}

function describe(t: Session, label: string, version: number, filter: object = {}) {
  return t.request(label, ApiKey.DescribeAcls, version, { ...FILTER, ...filter })
}

function create(t: Session, label: string, version: number, ...changes: object[]) {
  const creations = changes.map((change) => ({ ...CREATION, ...change }))
  return t.request(label, ApiKey.CreateAcls, version, { creations })
}

function remove(t: Session, label: string, version: number, ...changes: object[]) {
  const filters = changes.map((change) => ({ ...FILTER, ...change }))
  return t.request(label, ApiKey.DeleteAcls, version, { filters })
}
