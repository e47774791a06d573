import type { ApiTexts } from '../types.ts'

/** The fields of a topology description, which StreamsGroupDescribe also returns. */
export const TOPOLOGY_DESCRIPTION = {
  'topologyDescription.subtopologies': 'The parts of the topology that run as separate tasks.',
  nodes: 'The sources, processors and sinks of the subtopology.',
  'nodes.name': 'The node name, such as `KSTREAM-SOURCE-0000000000`.',
  'source.name': 'The name of the source node.',
  'processor.name': 'The name of the processor node.',
  nodeType: '1: source. 2: processor. 3: sink.',
  'nodes.sourceTopics': 'The topics that a source node reads. Empty for other nodes.',
  'source.sourceTopics': 'The topic that the global store is loaded from.',
  'processor.sourceTopics': 'Empty, because only source nodes read topics.',
  sinkTopic:
    'The topic that a sink writes to. Null for other nodes, or if it is chosen per record.',
  stores: 'The state stores that a processor uses.',
  successors: 'The names of the nodes that receive the output of this node.',
  globalStores: 'The state stores of which every instance has a full copy.',
  'globalStores.source': 'The node that reads the topic of the store.',
  'globalStores.processor': 'The node that updates the store.',
}

export const texts: ApiTexts = {
  between: 'Kafka Streams → group coordinator',
  purpose:
    'Sends the processing graph of a streams group to a broker plug-in that stores it. Without a plug-in, the broker never requests it and returns UNSUPPORTED_VERSION.',
  versions: {
    0: 'Initial version (KIP-1331).',
  },
  errors: [
    'UNSUPPORTED_VERSION',
    'STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED',
    'UNKNOWN_MEMBER_ID',
    'GROUP_ID_NOT_FOUND',
    'INVALID_REQUEST',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
  ],
  request: {
    topologyEpoch: 'The epoch of the described topology.',
    topologyDescription: 'The processing graph.',
    ...TOPOLOGY_DESCRIPTION,
  },
  response: {},
}
