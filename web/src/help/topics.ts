export type Reader = 'buyer' | 'plant' | 'operator' | 'visitor';

/** Each screen's page and English anchor in the manual, by the first segment of its path and optionally its last or its tab. */
export const TOPICS: Record<Reader, Record<string, string>> = {
  buyer: {
    account: 'buyer#get-started',
    company: 'buyer#get-started',
    team: 'buyer#get-started',
    purchases: 'buyer#buy-parts',
    quote: 'buyer#buy-parts',
    basket: 'buyer#buy-parts',
    quotations: 'buyer#print-a-quotation',
    plants: 'buyer#buy-parts',
    import: 'buyer#book-a-list',
    enquiries: 'buyer#ask-plants-for-prices',
    parts: 'buyer#repeat-a-part',
    times: 'buyer#repeat-a-part',
    hourly: 'buyer#rent-a-machine',
    sessions: 'buyer#rent-a-machine',
    todo: 'buyer#work-through-your-to-do-list',
    'delivery-notes': 'buyer#work-through-your-to-do-list',
    receipts: 'buyer#work-through-your-to-do-list',
    orders: 'buyer#follow-and-change-orders',
    planning: 'own-work-guide',
    billing: 'buyer#pay',
  },
  plant: {
    account: 'plant#people-and-notifications',
    company: 'plant#people-and-notifications',
    team: 'plant#people-and-notifications',
    plants: 'plant#set-up-your-plant',
    'plants/prices': 'plant#price-material-and-delivery',
    machines: 'plant#add-machines',
    sessions: 'plant#add-machines',
    calendar: 'plant#lend-time',
    work: 'plant#do-a-job',
    todo: 'plant#do-a-job',
    jobs: 'plant#do-a-job',
    orders: 'plant#do-a-job',
    'delivery-notes': 'plant#send-and-receive',
    receipts: 'plant#send-and-receive',
    enquiries: 'plant#answer-an-enquiry',
    planning: 'own-work-guide',
    'planning/import': 'own-work-guide#add-orders',
    reports: 'plant#check-your-income',
    billing: 'plant#check-your-income',
  },
  operator: {
    account: 'operator-guide#manage-accounts',
    company: 'operator-guide#manage-accounts',
    team: 'operator-guide#manage-accounts',
    todo: 'operator-guide#work-through-your-to-do-list',
    plan: 'operator-guide',
    plants: 'plant#set-up-your-plant',
    orders: 'operator-guide#every-day',
    'delivery-notes': 'plant#send-and-receive',
    receipts: 'plant#send-and-receive',
    enquiries: 'plant#answer-an-enquiry',
    sessions: 'buyer#rent-a-machine',
    billing: 'operator-guide#close-the-month',
    'billing?tab=bank': 'operator-guide#enter-bank-and-tax-details',
    'billing?tab=disputes': 'money#disputes',
    insights: 'operator-guide#watch-the-plan',
    people: 'operator-guide#invite-members-and-buyers',
    'people?tab=companies': 'operator-guide#manage-accounts',
    settings: 'operator-guide#add-materials-and-machine-classes',
    'settings?tab=policy': 'operator-guide#set-the-commercial-terms',
    'settings?tab=holidays': 'operator-guide#enter-the-holidays',
    cluster: 'operator-guide#check-the-servers',
  },
  visitor: {
    apply: 'buyer#get-started',
    forgot: 'operator-guide#manage-accounts',
    setup: 'operator-guide#first-steps',
  },
};

/** `address` is a screen's path, with or without its query. */
export function topicOf(reader: Reader, address: string): string | undefined {
  const [path = '', query] = address.split('?');
  const [, screen = '', ...rest] = path.split('/');
  const tab = new URLSearchParams(query).get('tab');

  const topics = new Map(Object.entries(TOPICS[reader]));
  return topics.get(`${screen}?tab=${tab}`) ?? topics.get(`${screen}/${rest.at(-1)}`) ?? topics.get(screen);
}

/** Where former pages and sections are now. */
export const MOVED = new Map([
  ['buyer#book-a-part', 'buyer#buy-parts'],
  ['buyer#buy-several-parts', 'buyer#buy-parts'],
  ['buyer#ask-for-times-or-repeat-a-part', 'buyer#ask-plants-for-prices'],
  ['parts', 'purchases'],
  ['quotations', 'purchases'],
  ['billing#price-lines', 'money#price-lines'],
  ['billing#fixed-prices', 'money#fixed-prices'],
  ['billing#charges', 'money#charges'],
  ['billing#who-pays', 'money#who-pays'],
  ['billing#disputes', 'money#disputes'],
  ['billing#commercial-rules', 'money#commercial-rules'],
  ['billing#amendments', 'money#amendments'],
]);
