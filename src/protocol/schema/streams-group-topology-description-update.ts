import {
  array,
  groupId,
  type Infer,
  int8,
  int16,
  int32,
  request,
  response,
  string,
  struct,
  topicName,
} from '../codec/index.ts'

const Node = struct({
  name: string,
  nodeType: int8,
  sourceTopics: array(topicName),
  sinkTopic: topicName.nullable.default(null),
  stores: array(string),
  successors: array(string),
})

export const TopologyDescription = struct({
  subtopologies: array({
    subtopologyId: string,
    nodes: array(Node),
  }),
  globalStores: array({
    source: Node,
    processor: Node,
  }),
})

export const StreamsGroupTopologyDescriptionUpdateRequest = request(
  'StreamsGroupTopologyDescriptionUpdate',
  '0',
  '0+',
  () => ({
    groupId: groupId,
    memberId: string,
    topologyEpoch: int32,
    topologyDescription: TopologyDescription,
  }),
)
export type StreamsGroupTopologyDescriptionUpdateRequest = Infer<
  typeof StreamsGroupTopologyDescriptionUpdateRequest
>

export const StreamsGroupTopologyDescriptionUpdateResponse = response(
  'StreamsGroupTopologyDescriptionUpdate',
  '0',
  '0+',
  () => ({
    throttleTimeMs: int32.default(0),
    errorCode: int16,
    errorMessage: string.nullable.default(null),
  }),
)
export type StreamsGroupTopologyDescriptionUpdateResponse = Infer<
  typeof StreamsGroupTopologyDescriptionUpdateResponse
>
