import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { ProduceRequest, ProduceResponse } from '../../../../src/protocol/schema/produce.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import type { SimulationContext } from '../simulated-workload.ts'

/** Checks that a batch is committed in the event in which a broker acknowledges it with `acks=all`. */
export function checkProduceResponses({ observer, histories }: SimulationContext): void {
  observer.onRequest(ProduceRequest, ProduceResponse, ({ acks, topicData }, { metadata }) => {
    const { name, topicId } = topicData[0]!
    const topic = metadata.topicsById.get(topicId) ?? metadata.topicsByName.get(name)
    if (acks !== -1 || topic === undefined) return undefined
    return ({ responses }) => {
      const { index, errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
      const history = histories.of(topic.name, topic.id, index)
      assertInvariant(
        'acknowledged records are committed',
        errorCode !== ErrorCode.NONE || baseOffset < history.endOffset,
        () => `${history.name} ends at ${history.endOffset}, but ${baseOffset} was acknowledged`,
      )
    }
  })
}
