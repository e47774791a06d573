import type { AnnotatingReader } from './annotating-reader.ts'
import { formatTimestamp } from './timestamp.ts'

/** Protobuf wire types. A length-delimited field may contain a message. */
const WireType = { VARINT: 0, FIXED64: 1, BYTES: 2, FIXED32: 5 } as const

/** Fields by number. A name with brackets is a repeated field. */
interface ProtobufMessage {
  readonly [number: number]: string | readonly [name: string, message: () => ProtobufMessage]
}

// The parts of OpenTelemetry's metrics.proto, resource.proto and common.proto (v1) that clients use.
const AnyValue: ProtobufMessage = {
  1: 'stringValue',
  2: 'boolValue',
  3: 'intValue',
  4: 'doubleValue',
}
const KeyValue: ProtobufMessage = { 1: 'key', 2: ['value', () => AnyValue] }
const NumberDataPoint: ProtobufMessage = {
  2: 'startTimeUnixNano',
  3: 'timeUnixNano',
  4: 'asDouble',
  6: 'asInt',
  7: ['attributes[]', () => KeyValue],
}
const Points: ProtobufMessage = {
  1: ['dataPoints[]', () => NumberDataPoint],
  2: 'aggregationTemporality',
  3: 'isMonotonic',
}
const Metric: ProtobufMessage = {
  1: 'name',
  2: 'description',
  3: 'unit',
  5: ['gauge', () => Points],
  7: ['sum', () => Points],
}
const ScopeMetrics: ProtobufMessage = {
  1: ['scope', () => ({ 1: 'name', 2: 'version' })],
  2: ['metrics[]', () => Metric],
}
const ResourceMetrics: ProtobufMessage = {
  1: ['resource', () => ({ 1: ['attributes[]', () => KeyValue] })],
  2: ['scopeMetrics[]', () => ScopeMetrics],
}
const MetricsData: ProtobufMessage = { 1: ['resourceMetrics[]', () => ResourceMetrics] }

/** Annotates OTLP's `MetricsData` up to the end of the current range. */
export const annotateMetrics = (reader: AnnotatingReader): void =>
  annotateMessage(reader, '', MetricsData)

function annotateMessage(reader: AnnotatingReader, prefix: string, message: ProtobufMessage): void {
  const counts = new Map<string, number>()
  while (reader.remaining > 0) {
    const tag = Number(reader.uvarint(`${prefix}tag`, (value) => `field ${Number(value) >> 3}`))
    const number = Math.floor(tag / 8)
    const field = message[number]
    const [name, inner] = typeof field === 'object' ? field : [field ?? `field${number}`]
    const count = counts.get(name) ?? 0
    counts.set(name, count + 1)
    annotateField(reader, prefix + name.replace('[]', `[${count}]`), tag % 8, inner?.())
  }
}

function annotateField(
  reader: AnnotatingReader,
  path: string,
  wireType: number,
  message: ProtobufMessage | undefined,
): void {
  switch (wireType) {
    case WireType.VARINT:
      reader.uvarint(path)
      return
    case WireType.FIXED64:
      reader.littleEndian64(path, /double/i.test(path), (value) =>
        path.endsWith('UnixNano') ? formatTimestamp(Number(value) / 1e6) : undefined,
      )
      return
    case WireType.FIXED32:
      reader.data(path, 4)
      return
    case WireType.BYTES: {
      const length = Number(reader.uvarint(`${path}Length`))
      if (length > reader.remaining)
        reader.reject(`the length is ${length}, but only ${reader.remaining} bytes remain`)
      if (message === undefined) reader.text(path, length)
      else reader.within(length, () => annotateMessage(reader, `${path}.`, message))
      return
    }
    default:
      reader.reject(`unknown Protobuf wire type ${wireType}`)
  }
}
