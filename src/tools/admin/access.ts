import type { RequestClient } from '../../client/node-client.ts'
import type { Random } from '../../env/random.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../../protocol/schema/alter-user-scram-credentials.ts'
import { CreateAclsRequest, CreateAclsResponse } from '../../protocol/schema/create-acls.ts'
import { DeleteAclsRequest, DeleteAclsResponse } from '../../protocol/schema/delete-acls.ts'
import { DescribeAclsRequest, DescribeAclsResponse } from '../../protocol/schema/describe-acls.ts'
import {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from '../../protocol/schema/describe-user-scram-credentials.ts'
import { aclName } from '../../security/acl/acl-codes.ts'
import { randomText, saltedPassword } from '../../security/sasl/scram/formulas.ts'
import { ScramMechanism } from '../../security/sasl/scram/mechanism.ts'
import { requireAllApplied } from './changes.ts'

const ACLS_VERSION = 3
const SCRAM_VERSION = 0

export type NewAcl = CreateAclsRequest['creations'][number]
export type AclFilter = DeleteAclsRequest['filters'][number]
export type AclsOfResource = DescribeAclsResponse['resources'][number]
export type ScramChanges = AlterUserScramCredentialsRequest
export type ScramUser = DescribeUserScramCredentialsResponse['results'][number]

/** @throws KafkaError */
export async function createAcls(client: RequestClient, acls: readonly NewAcl[]): Promise<void> {
  const body = { creations: [...acls] }
  const { results } = await client.send(CreateAclsRequest, CreateAclsResponse, ACLS_VERSION, body)
  const outcomes = results.map((result, i) => ({
    name: describeAcl(acls[i]!),
    error: errorOf(result),
  }))
  requireAllApplied('created', outcomes)
}

/**
 * Deletes all ACLs that match any filter.
 *
 * @throws KafkaError
 */
export async function deleteAcls(
  client: RequestClient,
  filters: readonly AclFilter[],
): Promise<void> {
  const body = { filters: [...filters] }
  const result = await client.send(DeleteAclsRequest, DeleteAclsResponse, ACLS_VERSION, body)
  const outcomes = result.filterResults.flatMap((filter, i) => {
    const error = errorOf(filter)
    if (error !== undefined) return [{ name: describeFilter(filters[i]!), error }]
    return filter.matchingAcls.map((acl) => ({ name: describeAcl(acl), error: errorOf(acl) }))
  })
  requireAllApplied('deleted', outcomes)
}

const errorOf = ({
  errorCode,
  errorMessage,
}: {
  errorCode: number
  errorMessage: string | null
}): KafkaError | undefined =>
  errorCode === ErrorCode.NONE
    ? undefined
    : new KafkaError(errorCode as ErrorCode, errorMessage || undefined)

const describeAcl = (acl: Pick<NewAcl, 'operation' | 'resourceName' | 'principal'>): string =>
  `${aclName('operation', acl.operation)} on ${acl.resourceName} for ${acl.principal}`

const describeFilter = ({ operation, resourceNameFilter, principalFilter }: AclFilter): string =>
  describeAcl({
    operation,
    resourceName: resourceNameFilter ?? 'any resource',
    principal: principalFilter ?? 'any principal',
  })

/** @throws KafkaError */
export async function findAcls(
  client: RequestClient,
  filter: AclFilter,
): Promise<readonly AclsOfResource[]> {
  const result = await client.send(DescribeAclsRequest, DescribeAclsResponse, ACLS_VERSION, filter)
  requireNone(result.errorCode, result.errorMessage)
  return result.resources
}

export interface ScramPassword {
  readonly name: string
  readonly mechanism: keyof typeof ScramMechanism
  readonly password: string
  readonly iterations: number
}

/** Salts a password for {@link changeScramUsers}. */
export async function scramUpsertion(
  { name, mechanism, password, iterations }: ScramPassword,
  random: Random,
): Promise<ScramChanges['upsertions'][number]> {
  const salt = Buffer.from(randomText(random))
  const salted = await saltedPassword(mechanism, password, { salt, iterations })
  const { type } = ScramMechanism[mechanism]
  return { name, mechanism: type, iterations, salt, saltedPassword: salted }
}

/** @throws KafkaError */
export async function changeScramUsers(
  client: RequestClient,
  changes: ScramChanges,
): Promise<void> {
  const [request, response] = [AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse]
  const { results } = await client.send(request, response, SCRAM_VERSION, changes)
  for (const { errorCode, errorMessage } of results) requireNone(errorCode, errorMessage)
}

/**
 * Returns the users that have SCRAM credentials.
 *
 * @param name all users by default
 * @throws KafkaError
 */
export async function scramUsers(
  client: RequestClient,
  name?: string,
): Promise<readonly ScramUser[]> {
  const result = await client.send(
    DescribeUserScramCredentialsRequest,
    DescribeUserScramCredentialsResponse,
    SCRAM_VERSION,
    { users: name === undefined ? null : [{ name }] },
  )
  requireNone(result.errorCode, result.errorMessage)
  return result.results.filter(({ errorCode, errorMessage }) => {
    if (errorCode === ErrorCode.RESOURCE_NOT_FOUND) return false
    requireNone(errorCode, errorMessage)
    return true
  })
}
