import type { RequestClient } from '../../../../client/node-client.ts'
import type { Acl } from '../../../../metadata/acl-index.ts'
import type { MetadataImage } from '../../../../metadata/image.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { type AclEnum, aclCode, aclName } from '../../../../security/acl/acl-codes.ts'
import { createAcls, deleteAcls } from '../../../admin/access.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import type { ClientHistory } from '../../../diagnostics/history/client-history.ts'
import {
  type AclBinding,
  type AclFilter,
  type AclRule,
  bindingsOf,
  filtersOf,
} from '../../options/acl-rule.ts'
import type { NeededAcls, NeededAclsQuery } from '../../options/needed-acls.ts'
import type { Acls } from '../../options/security-options.ts'
import { neededAcls } from './needed-acls.ts'

const AUTHORIZER_DISABLED =
  'Authorization is disabled: start the broker with the acls option, which may be []'

/** Manages the ACLs of in-process brokers. */
export class BrokerAcls implements Acls {
  private readonly brokers: () => Brokers
  private readonly metadata: () => MetadataImage
  private readonly histories: () => readonly ClientHistory[]

  constructor(
    brokers: () => Brokers,
    metadata: () => MetadataImage,
    histories: () => readonly ClientHistory[],
  ) {
    this.brokers = brokers
    this.metadata = metadata
    this.histories = histories
  }

  needed(query: NeededAclsQuery = {}): NeededAcls {
    return neededAcls(
      this.histories().map(({ access }) => access),
      query,
    )
  }

  list(): readonly AclBinding[] {
    return [...this.metadata().security.acls.values()].map(bindingOf)
  }

  async add(...rules: readonly (AclRule | AclBinding)[]): Promise<void> {
    const creations = rules.flatMap(bindingsOf).map((acl) => ({
      principal: acl.principal,
      host: acl.host,
      resourceName: acl.resourceName,
      resourceType: codeOf('resourceType', acl.resourceType),
      resourcePatternType: codeOf('patternType', acl.patternType),
      operation: codeOf('operation', acl.operation),
      permissionType: codeOf('permissionType', acl.permissionType),
    }))
    if (creations.length > 0) await this.#change((client) => createAcls(client, creations))
  }

  async remove(...filters: readonly AclFilter[]): Promise<void> {
    const codes = filters.flatMap(filtersOf).map((filter) => ({
      resourceTypeFilter: codeOf('resourceType', filter.resourceType),
      resourceNameFilter: filter.resourceName ?? null,
      patternTypeFilter: codeOf('patternType', filter.patternType),
      principalFilter: filter.principal ?? null,
      hostFilter: filter.host ?? null,
      operation: codeOf('operation', filter.operation),
      permissionType: codeOf('permissionType', filter.permissionType),
    }))
    if (codes.length > 0) await this.#change((client) => deleteAcls(client, codes))
  }

  /** Replaces all ACLs with these. */
  async replace(rules: readonly (AclRule | AclBinding)[]): Promise<void> {
    const wanted = new Map(rules.flatMap(bindingsOf).map((each) => [textOf(each), each]))
    const present = new Map(this.list().map((each) => [textOf(each), each]))
    await this.remove(...[...present].flatMap(([text, each]) => (wanted.has(text) ? [] : each)))
    await this.add(...[...wanted].flatMap(([text, each]) => (present.has(text) ? [] : each)))
  }

  /** @throws KafkaError */
  async #change(request: (client: RequestClient) => Promise<void>): Promise<void> {
    const brokers = this.brokers()
    try {
      await request(brokers.client)
    } catch (error) {
      const isOpen = error instanceof KafkaError && error.code === ErrorCode.SECURITY_DISABLED
      throw isOpen ? new KafkaError(error.code, AUTHORIZER_DISABLED, { cause: error }) : error
    }
    await brokers.waitForMetadata()
  }
}

const textOf = (acl: AclBinding): string => JSON.stringify(acl, Object.keys(acl).sort())

const bindingOf = (acl: Acl): AclBinding =>
  ({
    principal: acl.principal,
    host: acl.host,
    operation: aclName('operation', acl.operation),
    permissionType: aclName('permissionType', acl.permissionType),
    resourceType: aclName('resourceType', acl.resourceType),
    resourceName: acl.resourceName,
    patternType: aclName('patternType', acl.patternType),
  }) as AclBinding

/** @throws TypeError for an unknown name */
const codeOf = (kind: AclEnum, name = 'ANY'): number => aclCode(kind, name)
