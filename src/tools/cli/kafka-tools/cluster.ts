import { requireNone } from '../../../protocol/errors.ts'
import type { DescribeClusterResponse } from '../../../protocol/schema/describe-cluster.ts'
import {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from '../../../protocol/schema/unregister-broker.ts'
import { describeCluster } from '../../cluster-client/describe-cluster.ts'
import { paddedRow, widthOf } from './java.ts'
import { ToolError } from './options.ts'
import type { Argument, Choice } from './syntax.ts'
import type { Tool, ToolCall } from './tool.ts'

const CONNECTION: readonly (Argument | Choice)[] = [
  {
    oneOf: [
      { names: ['--bootstrap-server', '-b'], help: 'Brokers to connect to: host:port,host:port' },
      { names: ['--bootstrap-controller', '-C'], help: 'Controllers to connect to instead' },
    ],
    isRequired: true,
  },
  {
    names: ['--command-config', '-c', '--config'],
    help: 'Client properties file with TLS and SASL settings',
  },
]

/** `kafka-cluster.sh` */
export const clusterTool: Tool = {
  options: {
    common: [],
    commands: {
      'cluster-id': { help: 'Print the cluster ID', options: CONNECTION },
      unregister: {
        help: 'Unregister a broker',
        options: [...CONNECTION, { names: ['--id', '-i'], isRequired: true, help: 'Broker ID' }],
      },
      'list-endpoints': {
        help: 'List the endpoints of the brokers or controllers',
        options: [
          ...CONNECTION,
          { names: ['--include-fenced-brokers'], isFlag: true, help: 'Include fenced brokers' },
        ],
      },
    },
  },
  async run(call) {
    const [command] = call.options.args
    if (command === 'cluster-id') call.print(`Cluster ID: ${(await describe(call)).clusterId}`)
    else await (command === 'unregister' ? unregister(call) : listEndpoints(call))
  },
}

async function describe({ options, client }: ToolCall): Promise<DescribeClusterResponse> {
  const isController = options.has('bootstrap-controller')
  const includeFencedBrokers = options.has('include-fenced-brokers')
  if (isController && includeFencedBrokers) {
    throw new ToolError('The option --include-fenced-brokers requires --bootstrap-server')
  }
  const response = await describeCluster(await client(), { isController, includeFencedBrokers })
  requireNone(response.errorCode, response.errorMessage)
  return response
}

async function unregister({ options, client, print }: ToolCall): Promise<void> {
  const brokerId = options.integer('id')!
  const [request, response] = [UnregisterBrokerRequest, UnregisterBrokerResponse]
  const result = await (await client()).send(request, response, 0, { brokerId })
  requireNone(result.errorCode, result.errorMessage)
  print(`Broker ${brokerId} is no longer registered.`)
}

async function listEndpoints(call: ToolCall): Promise<void> {
  const nodes = (await describe(call)).brokers.toSorted((a, b) => a.brokerId - b.brokerId)
  const isController = call.options.has('bootstrap-controller')
  const hosts = nodes.map(({ host }) => host)
  const racks = nodes.flatMap(({ rack }) => rack ?? [])
  const widths = [10, widthOf(0, hosts), 10, widthOf(racks.length > 0 ? 0 : 10, racks)]
  const printRow = (cells: readonly unknown[], state: string, type: string): void =>
    call.print(
      isController
        ? paddedRow([...cells, type], [...widths, 15])
        : paddedRow([...cells, state, type], [...widths, 10, 15]),
    )
  printRow(['ID', 'HOST', 'PORT', 'RACK'], 'STATE', 'ENDPOINT_TYPE')
  for (const { brokerId, host, port, rack, isFenced } of nodes) {
    const type = isController ? 'controller' : 'broker'
    printRow([brokerId, host, port, rack], isFenced ? 'fenced' : 'unfenced', type)
  }
}
