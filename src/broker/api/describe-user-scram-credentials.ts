import { toApiError } from '../../controller/api-error.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { scramKey } from '../../metadata/security-state.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../protocol/java/hash.ts'
import {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from '../../protocol/schema/describe-user-scram-credentials.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { ScramMechanism } from '../../security/sasl/scram/mechanism.ts'
import { requireClusterAccess } from '../cluster/cluster-alteration.ts'

type Result = DescribeUserScramCredentialsResponse['results'][number]

const NO_USERS: ReadonlySet<string> = new Set()

export interface DescribeUserScramCredentialsServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Describes the SCRAM mechanisms configured for users (KIP-554, Kafka's `ScramImage.describe`). */
export const describeUserScramCredentials = ({
  metadata,
  authorizer,
}: DescribeUserScramCredentialsServices): Handler =>
  handler(DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse, {
    handle: (context, { users }) => {
      requireClusterAccess(authorizer, context, AclOperation.DESCRIBE)
      const { scramCredentials } = metadata.security
      const all = users?.length ? users : [...scramCredentials.values()]
      const names = all.map(({ name }) => name)
      const distinct = new Set(names)
      const inOrder = inHashOrder(distinct, javaHashCode, bucketsOfGrownMap(distinct.size))
      const repeated = users?.length ? repeatedIn(names) : NO_USERS
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: '',
        results: inOrder.map((user) =>
          repeated.has(user) ? duplicateResult(user) : describe(metadata, user),
        ),
      }
    },
    refuse: ({ users }, error) => ({
      ...toApiError(error),
      results: (users ?? []).map(() => ({ ...toApiError(error), user: '', credentialInfos: [] })),
    }),
  })

function repeatedIn(names: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>()
  return new Set(names.filter((name) => seen.size === seen.add(name).size))
}

function duplicateResult(user: string): Result {
  const errorMessage = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`
  return { user, errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage, credentialInfos: [] }
}

function describe({ security }: MetadataImage, user: string): Result {
  const credentialInfos = Object.values(ScramMechanism).flatMap(({ type: mechanism }) => {
    const credential = security.scramCredentials.get(scramKey({ mechanism, name: user }))
    return credential ? [{ mechanism, iterations: credential.iterations }] : []
  })
  if (credentialInfos.length > 0) {
    return { user, errorCode: ErrorCode.NONE, errorMessage: '', credentialInfos }
  }
  const errorMessage = `Attempt to describe a user credential that does not exist: ${user}`
  return { user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage, credentialInfos }
}
