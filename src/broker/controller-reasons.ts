// Explains the errors for which a controller's response has no usable message.

import { isUnknownOperation } from '../controller/configs/alter-configs.ts'
import { ApiKey } from '../protocol/api-keys.ts'
import { ErrorCode } from '../protocol/errors.ts'
import { fieldReason, otherReason, type RejectionReason } from '../protocol/rejection.ts'
import type { FailedPart } from '../protocol/response-errors.ts'
import type { AlterUserScramCredentialsRequest } from '../protocol/schema/alter-user-scram-credentials.ts'
import type { IncrementalAlterConfigsRequest } from '../protocol/schema/incremental-alter-configs.ts'
import { isSecretConfig } from './config/config-description.ts'

/** Returns undefined if the response itself explains the error. */
export function controllerReason(
  apiKey: number,
  request: unknown,
  { errorCode, errorMessage }: FailedPart,
): RejectionReason | undefined {
  const isGeneric = errorCode === ErrorCode.UNKNOWN_SERVER_ERROR && !errorMessage
  switch (apiKey) {
    case ApiKey.AlterConfigs:
    case ApiKey.IncrementalAlterConfigs: {
      const { resources } = request as IncrementalAlterConfigsRequest
      const isIncremental = apiKey === ApiKey.IncrementalAlterConfigs
      const unknown =
        isGeneric &&
        isIncremental &&
        resources.flatMap(({ configs }) => configs).find(isUnknownOperation)
      if (unknown) return fieldReason('configOperation', '0 to 3', unknown.configOperation)
      return errorMessage && resources.some(hasPassword) ? WITHHELD : undefined
    }
    case ApiKey.AlterUserScramCredentials: {
      const { upsertions } = request as AlterUserScramCredentialsRequest
      const isEmpty = upsertions.some(({ saltedPassword }) => saltedPassword.length === 0)
      return isGeneric && isEmpty ? otherReason('saltedPassword must not be empty') : undefined
    }
    case ApiKey.DescribeQuorum:
      if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined
      return otherReason('the request must list only partition 0 of __cluster_metadata')
    default:
      return undefined
  }
}

const WITHHELD = otherReason(
  'see the message of the response, which can quote a password of the request',
)

const hasPassword = ({
  resourceType,
  configs,
}: IncrementalAlterConfigsRequest['resources'][number]): boolean =>
  configs.some(({ name }) => isSecretConfig(resourceType, name))
