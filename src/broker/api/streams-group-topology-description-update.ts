import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  StreamsGroupTopologyDescriptionUpdateRequest,
  StreamsGroupTopologyDescriptionUpdateResponse,
} from '../../protocol/schema/streams-group-topology-description-update.ts'
import { AclOperation } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { requireStreamsProtocol } from '../groups/streams-protocol.ts'
import type { StreamsGroupServices } from './streams-group-heartbeat.ts'

/** Rejects topology descriptions (KIP-1331), as Kafka does without a Java plug-in that stores them. */
export const streamsGroupTopologyDescriptionUpdate = ({
  metadata,
  config,
  authorizer,
}: StreamsGroupServices): Handler =>
  handler(
    StreamsGroupTopologyDescriptionUpdateRequest,
    StreamsGroupTopologyDescriptionUpdateResponse,
    {
      handle: (context, { groupId }) => {
        requireStreamsProtocol(metadata, config)
        requireGroup(authorizer, context, AclOperation.READ, groupId)
        return {
          errorCode: ErrorCode.UNSUPPORTED_VERSION,
          errorMessage: 'The broker has no streams group topology description plugin configured.',
        }
      },
      refuse: (_, error) => toApiError(error),
    },
  )
