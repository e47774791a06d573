import type { ComponentType } from 'preact'
import type { Capability } from '../about.js'
import { AclsPage } from './acls/page.js'
import { ClientsPage } from './clients/page.js'
import { ClusterPage } from './cluster/page.js'
import { DiagramPage } from './diagram/page.js'
import { FaultsPage } from './faults/page.js'
import { GroupsPage } from './groups/page.js'
import { InspectorPage } from './inspector/page.js'
import type { PageProps } from './location.js'
import { LogFilesPage } from './log-files/page.js'
import { ReferencePage } from './reference/page.js'
import { SchemasPage } from './schemas/page.js'
import { TopicsPage } from './topics/page.js'
import { TransactionsPage } from './transactions/page.js'

export interface Page {
  /** First segment of the URL fragment. */
  readonly name: string
  readonly title: string
  readonly component: ComponentType<PageProps>
  /** Capability that the server must have for the page to be listed. */
  readonly needs?: Capability
}

/** The pages in navigation order, by the heading of their section. */
export const sections: Readonly<Record<string, readonly Page[]>> = {
  Traffic: [
    { name: 'clients', title: 'Clients', component: ClientsPage },
    { name: 'diagram', title: 'Diagram', component: DiagramPage },
    { name: 'inspector', title: 'Inspector', component: InspectorPage },
  ],
  Data: [
    { name: 'topics', title: 'Topics', component: TopicsPage },
    { name: 'schemas', title: 'Schemas', component: SchemasPage },
    { name: 'groups', title: 'Groups', component: GroupsPage },
    { name: 'transactions', title: 'Transactions', component: TransactionsPage },
  ],
  Brokers: [
    { name: 'cluster', title: 'Cluster', component: ClusterPage },
    { name: 'acls', title: 'ACLs', component: AclsPage },
    { name: 'log-files', title: 'Log files', component: LogFilesPage, needs: 'logFiles' },
  ],
  Tools: [
    { name: 'faults', title: 'Faults and time', component: FaultsPage, needs: 'controls' },
    { name: 'reference', title: 'Reference', component: ReferencePage },
  ],
}

/** All pages. The first is the default. */
export const pages: readonly Page[] = Object.values(sections).flat()
