import type { ApiName } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import type { Grant } from './grants.ts'

/** The resources that exist before the requests. ACLs cover only those named `mine`. */
export interface Resources {
  /** Topic ids. */
  readonly mine: string
  readonly other: string
  /** The ids of the topics that a request has created, by name. */
  readonly created: Map<string, string>
}

/** A request that every user sends. It must not affect the response to the next one. */
export interface AuthorizationCase {
  readonly label: string
  readonly api: ApiName
  readonly version: number
  readonly body: object | ((t: Session, resources: Resources) => object | Promise<object>)
  /** The ACLs that are required together. Users with combinations of them also send the request. */
  readonly needs?: readonly Grant[]
  readonly unordered?: boolean
}
