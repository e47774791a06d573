import { useMemo, useState } from 'preact/hooks'
import type { Part } from '../../../capture/explain/explain.ts'
import type { FrameView as Frame } from '../../../capture/views.ts'
import type { ApiView } from '../../reference/views.ts'
import { get, useQuery } from '../api.ts'
import { CopyButton } from '../components/copy.tsx'
import { InlineMarkdown } from '../components/display.tsx'
import { HexView, type Mark } from '../components/hex.tsx'
import { Split } from '../components/split.tsx'
import { FieldHelp } from './field-help.tsx'
import { FieldList } from './field-list.tsx'
import { type FieldTree, fromBase64, type Node, type Run, treeOf } from './tree.ts'

interface FrameViewProps {
  readonly frame: Pick<Frame, 'bytes' | 'length'> & {
    readonly explanation?: { readonly parts: readonly Part[] } | undefined
  }
  readonly kind: 'request' | 'response'
  /** Name used in labels if the bytes are not a request or response. */
  readonly name?: string
  readonly api: string | null
  readonly version: number | null
  readonly onSelect?: (node: Node | undefined) => void
}

/** Shows a message as fields and as bytes, with linked selection. */
export function FrameView({ frame, kind, name = kind, api, version, onSelect }: FrameViewProps) {
  const { explanation } = frame
  const tree = useMemo(
    () => treeOf(explanation?.parts ?? [], fromBase64(frame.bytes)),
    [frame.bytes, explanation],
  )
  const reference = useReference(api)
  const [picked, setPicked] = useState(() => tree.nodes.find(isBroken))
  const [byte, setByte] = useState(picked?.offset)
  // After an edit, the selection moves to the field that now contains the byte.
  const selected =
    picked && tree.nodes[picked.id] !== picked ? tree.at(tree.run, byte ?? 0) : picked
  const [hovered, setHovered] = useState<Node>()
  // The message's bytes, or the decompressed bytes if the selected field is compressed.
  const run = selected?.run ?? tree.run
  const select = (node: Node | undefined, at = node?.offset) => {
    setPicked(node)
    onSelect?.(node)
    setByte(at)
  }
  return (
    <div class="frame">
      <Split label="Fields and bytes" first={46}>
        {[
          <FieldList
            tree={tree}
            selected={selected}
            hovered={hovered}
            onSelect={select}
            onHover={setHovered}
          />,
          <>
            <HexView
              label={run.name === '' ? `Bytes of the ${name}` : `Bytes, decompressed: ${run.name}`}
              bytes={run.bytes}
              marks={marksOf(tree, run, selected, hovered)}
              active={byte}
              onHover={(at) => setHovered(at === undefined ? undefined : tree.at(run, at))}
              onPick={(at) => select(tree.at(run, at), at)}
            />
            {run.name !== '' && (
              <small>Showing decompressed bytes, which differ from the bytes on the wire.</small>
            )}
            {frame.length > tree.run.bytes.length && (
              <small>
                Only the first {tree.run.bytes.length} of {frame.length} bytes are available.
              </small>
            )}
          </>,
        ]}
      </Split>
      <div class="help">
        {(selected ?? hovered) ? (
          <FieldHelp
            node={(selected ?? hovered)!}
            kind={kind}
            reference={reference}
            version={version}
          />
        ) : (
          <VersionNotes kind={kind} reference={reference} version={version} />
        )}
        <CopyButton label="Copy as hex" text={() => hexOf(run.bytes)} />
      </div>
    </div>
  )
}

export function useReference(api: string | null): ApiView | undefined {
  const { value } = useQuery<ApiView | undefined>(
    async (signal) => (api === null ? undefined : get(`api/reference/apis/${api}`, { signal })),
    [api],
  )
  return value
}

const isBroken = ({ part }: Node): boolean => part?.type === 'malformed'

function marksOf(tree: FieldTree, run: Run, selected?: Node, hovered?: Node): Mark[] {
  const markOf = (node: Node | undefined, tone: Mark['tone']): Mark[] =>
    node?.run === run ? [{ offset: node.offset, length: node.length, tone }] : []
  return [
    ...markOf(hovered, 'hover'),
    ...markOf(selected, 'active'),
    ...tree.nodes.filter(isBroken).flatMap((node) => markOf(node, 'bad')),
  ]
}

const hexOf = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')

interface VersionNotesProps {
  readonly reference: ApiView | undefined
  readonly version: number | null
  readonly kind: 'request' | 'response'
}

/** Shows what changed in this API version, and its header version. */
function VersionNotes({ reference, version, kind }: VersionNotesProps) {
  const change = version === null ? undefined : reference?.changes[version]
  const header = version === null ? undefined : reference?.[kind].headerVersions[version]
  return (
    <div>
      {change && (
        <p>
          New in v{version}: <InlineMarkdown text={change} />
        </p>
      )}
      {header !== undefined && (
        <p>
          The {kind} uses header v{header}.
        </p>
      )}
      <p class="hint">Select a field or byte to see its description.</p>
    </div>
  )
}
