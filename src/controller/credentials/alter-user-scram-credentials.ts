import { METADATA_VERSION } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { scramKey } from '../../metadata/security-state.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../protocol/java/hash.ts'
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../../protocol/schema/alter-user-scram-credentials.ts'
import { credentialOf } from '../../security/sasl/scram/formulas.ts'
import { MAX_ITERATIONS, ScramMechanism, scramOfType } from '../../security/sasl/scram/mechanism.ts'
import { type ApiError, apiError, NO_ERROR } from '../api-error.ts'
import { type Decision, type DecisionContext, requireBounded } from '../decision.ts'

/** The first `metadata.version` with SCRAM records (3.5-IV2). */
const VERSION_WITH_SCRAM = 11

type Deletion = AlterUserScramCredentialsRequest['deletions'][number]
type Upsertion = AlterUserScramCredentialsRequest['upsertions'][number]

/** The result for one user: an error, or the record to write. */
type Outcome = ApiError | NewRecord

const isRecord = (outcome: Outcome): outcome is NewRecord => 'type' in outcome

/**
 * Upserts and deletes SCRAM credentials (KIP-554, Kafka's `ScramControlManager`). A request may
 * alter each user only once, regardless of the mechanism.
 */
export function alterUserScramCredentials(
  { image }: DecisionContext,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
): Decision<AlterUserScramCredentialsResponse> {
  const outcomes = new Map<string, Outcome>()
  const addOutcome = <C extends Deletion | Upsertion>(
    change: C,
    outcomeOf: (change: C) => Outcome,
  ) => {
    const { name } = change
    const before = outcomes.get(name)
    if (before === undefined) outcomes.set(name, validateChange(image, change) ?? outcomeOf(change))
    else if (isRecord(before)) outcomes.set(name, DUPLICATE_USER)
  }
  for (const deletion of deletions) addOutcome(deletion, (each) => removal(image, each))
  for (const upsertion of upsertions) addOutcome(upsertion, credential)
  const changed = [...outcomes].filter(([, outcome]) => isRecord(outcome))
  const records = changed.map(([, outcome]) => outcome as NewRecord)
  requireBounded(records)
  return { records, response: { results: resultsOf(outcomes) } }
}

const DUPLICATE_USER = apiError(
  ErrorCode.DUPLICATE_RESOURCE,
  'A user credential cannot be altered twice in the same request',
)

function validateChange(
  { features }: MetadataImage,
  { name, mechanism }: Deletion,
): ApiError | undefined {
  if ((features.get(METADATA_VERSION) ?? 0) < VERSION_WITH_SCRAM) {
    return apiError(
      ErrorCode.UNSUPPORTED_VERSION,
      'The current metadata.version does not support SCRAM',
    )
  }
  if (name === '') {
    return apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Username must not be empty')
  }
  if (scramOfType(mechanism)) return undefined
  return apiError(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism')
}

function removal({ security }: MetadataImage, { name, mechanism }: Deletion): Outcome {
  if (security.scramCredentials.has(scramKey({ mechanism, name }))) {
    return { type: 'RemoveUserScramCredentialRecord', version: 0, data: { name, mechanism } }
  }
  return apiError(
    ErrorCode.RESOURCE_NOT_FOUND,
    'Attempt to delete a user credential that does not exist',
  )
}

function credential({ name, mechanism, saltedPassword, ...rounds }: Upsertion): Outcome {
  const mechanismName = scramOfType(mechanism)!
  if (rounds.iterations < ScramMechanism[mechanismName].minIterations) {
    return apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too few iterations')
  }
  if (rounds.iterations > MAX_ITERATIONS) {
    return apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too many iterations')
  }
  // Kafka does not validate this, and Java throws when it creates a key from it.
  if (saltedPassword.length === 0) {
    return { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null }
  }
  const data = { name, mechanism, ...credentialOf(mechanismName, saltedPassword, rounds) }
  return { type: 'UserScramCredentialRecord', version: 0, data }
}

/** Orders the results as deletions, upsertions and errors, each in Kafka's hash map order. */
function resultsOf(
  outcomes: ReadonlyMap<string, Outcome>,
): AlterUserScramCredentialsResponse['results'] {
  const kindOf = (outcome: Outcome): string => (isRecord(outcome) ? outcome.type : 'error')
  const kinds = ['RemoveUserScramCredentialRecord', 'UserScramCredentialRecord', 'error']
  return kinds.flatMap((kind) => {
    const users = [...outcomes].filter(([, outcome]) => kindOf(outcome) === kind)
    const buckets = bucketsOfGrownMap(users.length)
    return inHashOrder(users, ([user]) => javaHashCode(user), buckets).map(([user, outcome]) => ({
      ...(isRecord(outcome) ? NO_ERROR : outcome),
      user,
    }))
  })
}
