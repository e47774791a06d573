import { Tabs } from '../components/tabs.js'
import type { PageProps } from '../location.js'
import { linkTo, navigate } from '../location.js'
import { BrokersView } from './brokers.js'
import { FaultsView } from './faults.js'
import { TestDataView } from './test-data.js'
import { TimeView } from './time.js'

const VIEWS = {
  faults: ['Faults', FaultsView],
  time: ['Time', TimeView],
  data: ['Data', TestDataView],
  brokers: ['Brokers', BrokersView],
} as const
type View = keyof typeof VIEWS
const NAMES = Object.keys(VIEWS) as View[]

/** Offers the test API's broker controls for manual use. */
export function FaultsPage({ place, about }: PageProps) {
  const selected = NAMES.find((name) => name === place.path[0]) ?? 'faults'
  const Shown = VIEWS[selected][1]
  return (
    <>
      <h1>Faults and time</h1>
      <Tabs
        label="Broker controls"
        tabs={NAMES.map((name) => [name, VIEWS[name][0]] as const)}
        selected={selected}
        onSelect={(next) => navigate(linkTo(['faults', next]), { replace: true })}
      >
        <Shown brokerIds={about.brokerIds} faults={about.faults} />
      </Tabs>
    </>
  )
}
