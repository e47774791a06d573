import { useState } from 'preact/hooks'
import { Dialog } from '../../console/web/components/dialog.tsx'

export function AboutButton() {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" class="bare" onClick={() => setOpen(true)}>
        About
      </button>
      {isOpen && (
        <Dialog title="About the playground" onClose={() => setOpen(false)}>
          <p>
            This page runs samsa, a Kafka-compatible broker. Its brokers, controllers and clients
            exchange real Kafka requests in memory. Nothing leaves your browser, and reloading the
            page discards the cluster.
          </p>
          <p>
            Time is virtual: each network hop takes 1 ms, computation takes no time, and the clock
            stops while the tab is hidden. Many timeouts are shorter than Kafka's defaults.
          </p>
          <h3>Not available in the browser</h3>
          <ul>
            <li>Connections from your own applications</li>
            <li>TLS, and OAuth with an identity provider</li>
            <li>Files on disk, and therefore the page cache</li>
            <li>CPU, memory and throughput measurements</li>
            <li>The console's reset and undo; use Start over instead</li>
          </ul>
          <p>
            For these, run <code>samsa start</code> or <code>samsa lab</code> in a terminal.
          </p>
          <p>
            <a href="LICENSE.txt" target="_blank" rel="noopener">
              Licence
            </a>{' '}
            ·{' '}
            <a href="THIRD-PARTY-LICENSES.txt" target="_blank" rel="noopener">
              Third-party licences
            </a>
          </p>
        </Dialog>
      )}
    </>
  )
}
