import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../../protocol/schema/alter-user-scram-credentials.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

/** Sets and removes users' SCRAM credentials (Kafka's `ControllerApis.handleAlterUserScramCredentials`). */
export const alterUserScramCredentials = (services: ClusterAlterationServices): Handler =>
  handler(AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse, {
    handle: (context, request) =>
      alterCluster(services, 'AlterUserScramCredentials', request, context),
    refuse: ({ deletions, upsertions }, error) => {
      const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
      return { results: [...users].sort().map((user) => ({ ...toApiError(error), user })) }
    },
  })
