import { AclIndex } from './acl-index.ts'
import { entityKey, quotaEntity } from './client-quota.ts'
import type { SecurityImage } from './image.ts'
import type { MetadataRecord, RecordData } from './record.ts'

const quotaKey = ({ entity, key }: RecordData<'ClientQuotaRecord'>): string =>
  `${entityKey(quotaEntity(entity))} ${key}`

/** Returns the key of a credential in {@link SecurityImage.scramCredentials}. */
export const scramKey = ({ mechanism, name }: { mechanism: number; name: string }): string =>
  `${mechanism}:${name}`

/** Replays the records for ACLs, SCRAM credentials, client quotas and delegation tokens. */
export class SecurityState implements SecurityImage {
  readonly acls
  readonly aclIndex = new AclIndex()
  readonly scramCredentials
  readonly clientQuotas
  readonly delegationTokens

  constructor(from?: SecurityImage) {
    this.acls = new Map(from?.acls)
    for (const acl of this.acls.values()) this.aclIndex.add(acl)
    this.scramCredentials = new Map(from?.scramCredentials)
    this.clientQuotas = new Map(from?.clientQuotas)
    this.delegationTokens = new Map(from?.delegationTokens)
  }

  /** Applies a security record; returns false for any other record type. */
  replay(record: MetadataRecord): boolean {
    switch (record.type) {
      case 'AccessControlEntryRecord':
        this.#removeAcl(record.data.id)
        this.acls.set(record.data.id, record.data)
        this.aclIndex.add(record.data)
        return true
      case 'RemoveAccessControlEntryRecord':
        this.#removeAcl(record.data.id)
        return true
      case 'UserScramCredentialRecord':
        this.scramCredentials.set(scramKey(record.data), record.data)
        return true
      case 'RemoveUserScramCredentialRecord':
        return this.scramCredentials.delete(scramKey(record.data)) || true
      case 'ClientQuotaRecord':
        if (record.data.remove) this.clientQuotas.delete(quotaKey(record.data))
        else this.clientQuotas.set(quotaKey(record.data), record.data)
        return true
      case 'DelegationTokenRecord':
        this.delegationTokens.set(record.data.tokenId, record.data)
        return true
      case 'RemoveDelegationTokenRecord':
        return this.delegationTokens.delete(record.data.tokenId) || true
      default:
        return false
    }
  }

  #removeAcl(id: string): void {
    const acl = this.acls.get(id)
    if (acl === undefined) return
    this.acls.delete(id)
    this.aclIndex.remove(acl)
  }
}
