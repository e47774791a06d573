import { useState } from 'preact/hooks'
import type { ExampleView } from '../../reference/views.ts'
import { get, useQuery } from '../api.ts'
import { Tabs } from '../components/tabs.tsx'
import { FrameView } from '../inspector/frame.tsx'
import { linkTo } from '../location.ts'

const hexOf = (base64: string): string =>
  [...atob(base64)].map((byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join('')

/** Shows a sample request and response, byte by byte. */
export function ApiExample({ name, shownVersion }: { name: string; shownVersion: number }) {
  const [kind, setKind] = useState<'request' | 'response'>('request')
  const { value } = useQuery(
    (signal) => get<ExampleView>(`api/reference/apis/${name}/example`, { signal }),
    [name],
  )
  if (value === undefined) return null
  const { version, request, response } = value
  const answers = kind === 'response' ? `${name}:${version}` : undefined
  return (
    <>
      <h2>Example, v{version}</h2>
      <p class="tools">
        {shownVersion !== version && <span>There is no example for v{shownVersion}.</span>}
        <a href={linkTo(['inspector', 'open'], { hex: hexOf(value[kind].bytes), answers })}>
          Edit in the decoder
        </a>
      </p>
      <div class="example">
        <Tabs
          label="Message"
          selected={kind}
          onSelect={setKind}
          tabs={[
            ['request', `Request · ${request.length} bytes`],
            ['response', `Response · ${response.length} bytes`],
          ]}
        >
          <FrameView key={kind} frame={value[kind]} kind={kind} api={name} version={version} />
        </Tabs>
      </div>
    </>
  )
}
