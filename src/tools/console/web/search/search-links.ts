// Links to a record, and from its key and headers to the search for them in all topics.

import type { DisplayBytes } from '../../../record-io/display/display-bytes.ts'
import type { Condition } from '../../../record-io/display/record-filter.ts'
import { binaryText, innerTexts } from '../../../record-io/display/record-texts.ts'
import { linkTo } from '../location.ts'
import { rawBytes } from '../topics/preview.tsx'
import { filterQuery } from '../topics/view-link.ts'
import type { RecordLocation } from './search-results.ts'

/** Maximum characters of the text in a link. */
const MAX_TEXT_LENGTH = 1000
/** W3C Trace Context: version, trace id, parent id and flags. Each service sets a new parent id. */
const TRACEPARENT = /^[\da-f]{2}-([\da-f]{32})-[\da-f]{16}-[\da-f]{2}/i

/** Returns the link to a record among its neighbours in the partition. */
export const recordLink = ({ topic, partition, offset }: RecordLocation): string =>
  linkTo(['topics', topic], { partition, record: `${partition}-${offset}` })

/** Returns undefined for a key that no condition can express. */
export function keySearchLink(key: DisplayBytes): string | undefined {
  return searchLink({ place: 'key', operator: 'is', text: linkText(key) })
}

/** Returns undefined for a value that no condition can express. */
export function headerSearchLink(name: string, value: DisplayBytes): string | undefined {
  const text = linkText(value)
  const traceId = name.toLowerCase() === 'traceparent' ? TRACEPARENT.exec(text)?.[1] : undefined
  if (traceId !== undefined)
    return searchLink({ place: 'any', operator: 'contains', text: traceId })
  return searchLink({ place: 'header', name, operator: 'is', text })
}

function searchLink(condition: Condition): string | undefined {
  const { text = '' } = condition
  // The filter's input has one line.
  if (text === '' || text.length > MAX_TEXT_LENGTH || /[\r\n]/.test(text)) return undefined
  return linkTo(['topics'], filterQuery([condition]))
}

/** Returns the text that the other forms of the same key or value have too, or else an empty text. */
function linkText(shown: DisplayBytes): string {
  const { kind, decoded } = shown
  if (decoded && 'json' in decoded) {
    return shown.isDecodedTruncated ? '' : onlyText(decoded.json)
  }
  const bytes = rawBytes(shown)
  if (bytes.length < shown.length) return ''
  if (kind === 'bytes') return binaryText(bytes)?.text ?? ''
  return onlyText(shown.text)
}

const onlyText = (json: string): string =>
  innerTexts(json).find(({ form }) => form !== 'part')?.text ?? json
