/** The parts of the JSON form of records that decoding and encoding share. */
import { createRegistry, type DescMessage, type Registry } from '@bufbuild/protobuf'
import * as wkt from '@bufbuild/protobuf/wkt'

export const ANY = 'google.protobuf.Any'
/** The key for the fields that the schema does not define. Its value is their wire format in Base64. */
export const UNKNOWN_FIELDS = '@unknown'

const WELL_KNOWN = createRegistry(
  wkt.file_google_protobuf_any,
  wkt.file_google_protobuf_api,
  wkt.file_google_protobuf_duration,
  wkt.file_google_protobuf_empty,
  wkt.file_google_protobuf_field_mask,
  wkt.file_google_protobuf_source_context,
  wkt.file_google_protobuf_struct,
  wkt.file_google_protobuf_timestamp,
  wkt.file_google_protobuf_type,
  wkt.file_google_protobuf_wrappers,
)

/** Finds the type of an `Any` in a schema, its imports and the well-known types. */
export function packedType(registry: Registry, typeUrl: string): DescMessage | undefined {
  const name = typeUrl.slice(typeUrl.lastIndexOf('/') + 1)
  return registry.getMessage(name) ?? WELL_KNOWN.getMessage(name)
}
