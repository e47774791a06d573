import type { Handler } from '../../network/handler.js'
import { describeQuorum as describeQuorumWith } from '../../raft/wire/describe-quorum.js'
import { AclOperation, type Authorizer, type Subject } from '../../security/authorizer.js'
import {
  type ClusterAlterationServices,
  requireClusterAccess,
} from '../cluster/cluster-alteration.js'
import { forward } from '../cluster/forwarding.js'

/** Forwards DescribeQuorum to the leader of the metadata log. */
export const describeQuorum = (services: ClusterAlterationServices): Handler =>
  describeQuorumWith((request, context) => {
    requireDescribeQuorum(services.authorizer, context)
    return forward(services, 'DescribeQuorum', context.apiVersion, request, context)
  })

/** @throws KafkaError CLUSTER_AUTHORIZATION_FAILED */
export function requireDescribeQuorum(authorizer: Authorizer, subject: Subject): void {
  requireClusterAccess(authorizer, subject, AclOperation.DESCRIBE)
}
