import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import type { Stop } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { positionText } from '../lib/position';
import { joined, withCompany } from '../lib/text';
import { stopName } from './words';
import './fulfilment.css';

const PHONE = /^\+?\d[\d -]{4,}$/;

interface Props {
  label?: string;
  stop: Stop | undefined;
  /** Somebody has yet to drive there, so a missing address is pointed out. */
  isDestination?: boolean;
  /** A printed paper also names a plant's company. */
  isFormal?: boolean;
}

/** One end of a transfer, with its address and contact. */
export function Place({ label, stop, isDestination, isFormal }: Props): ReactNode {
  const [t, names] = [useT(), useCatalogue()];
  const { address, position, contactName, contactPhone = '' } = stop ?? {};
  // The sender chooses an outside step's processor, and a stop without a name is not known yet.
  const lacksAddress = isDestination && !address && Boolean(stop?.name) && !stop?.isOutside;
  return (
    <div className="place">
      {label && <span className="muted">{label}</span>}
      <div>
        <b>
          {withCompany(stopName(stop, t, names.outsideStepName), isFormal && stop?.plantId ? stop.companyName : '')}
        </b>
        <div>
          {joined(address || positionText(position), contactName)}{' '}
          {PHONE.test(contactPhone) ? (
            <a className="figure" href={`tel:${contactPhone.replace(/[ -]/g, '')}`}>
              {contactPhone}
            </a>
          ) : (
            contactPhone
          )}
        </div>
        {lacksAddress && (
          <div className="place-warning">
            {t('No address is given. Ask for it before the goods leave.', '未填写地址，请先联系确认，再安排运输。')}
          </div>
        )}
      </div>
    </div>
  );
}
