import { Button, Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Site } from '../gen/millpool/v1/company_pb';
import { useT } from '../i18n';
import { positionText } from '../lib/position';
import { pastedPosition, positionRule } from './position';

/** A computer that guesses its position from its network can be a city away. */
const ACCURACY_MAX_M = 1000;

export type AddressValues = Record<'address' | 'contactName' | 'contactPhone' | 'position', string>;

export function addressValues(site: Site | undefined): AddressValues {
  const { address = '', contactName = '', contactPhone = '', position } = site ?? {};
  return { address, contactName, contactPhone, position: positionText(position) };
}

export function addressOf(values: AddressValues): Pick<Site, keyof AddressValues> {
  return {
    address: values.address.trim(),
    contactName: values.contactName.trim(),
    contactPhone: values.contactPhone.trim(),
    position: pastedPosition(values.position),
  };
}

/** Fills in the position from the device. Browsers allow that only over HTTPS. */
function LocateButton(): ReactNode {
  const [t, form, [isLocating, setLocating]] = [useT(), Form.useFormInstance(), useState(false)];
  function show(found?: GeolocationPosition): void {
    setLocating(false);
    if (found && found.coords.accuracy <= ACCURACY_MAX_M) {
      const value = [found.coords.latitude, found.coords.longitude].map((degrees) => +degrees.toFixed(5)).join(', ');
      form.setFields([{ name: 'position', value, errors: [] }]);
    } else {
      const fault = t('This device gave no exact location. Paste it from a map.', '未能准确定位，请从地图复制经纬度。');
      form.setFields([{ name: 'position', errors: [fault] }]);
    }
  }
  function locate(): void {
    setLocating(true);
    navigator.geolocation.getCurrentPosition(show, () => show(), { enableHighAccuracy: true, timeout: 15_000 });
  }
  return (
    isSecureContext && (
      <Button type="link" size="small" loading={isLocating} onClick={locate}>
        {t('Use my location', '使用当前位置')}
      </Button>
    )
  );
}

/** Where a plant or a buyer is, and whom to ask there. `positionUse` says what the position is for. */
export function AddressFields({ positionUse }: { positionUse: string }): ReactNode {
  const [t, position] = [useT(), pastedPosition(Form.useWatch<string | undefined>('position') ?? '')];
  const [latitude, longitude] = positionText(position).split(', ');
  const reading = position
    ? t(`Latitude ${latitude}, longitude ${longitude}. `, `已识别：经度 ${longitude}，纬度 ${latitude}。`)
    : t(
        'Paste the coordinates from a map or your phone’s compass, in either order. ',
        '可从地图的“坐标拾取器”或手机指南针复制粘贴，经度、纬度顺序不限。',
      );
  return (
    <>
      <Form.Item name="address" label={t('Address and gate', '收发货地址')}>
        <Input maxLength={300} />
      </Form.Item>
      <div className="field-pair">
        <Form.Item name="contactName" label={t('Contact', '联系人')}>
          <Input maxLength={100} />
        </Form.Item>
        <Form.Item name="contactPhone" label={t('Phone', '联系电话')}>
          <Input type="tel" maxLength={100} />
        </Form.Item>
      </div>
      <Form.Item
        name="position"
        label={t('Position', '经纬度')}
        extra={reading + positionUse}
        rules={[positionRule(t)]}
      >
        <Input
          placeholder={t('e.g. 29.563, 106.551', '如 106.551, 29.563')}
          maxLength={1000}
          suffix={<LocateButton />}
          autoComplete="off"
        />
      </Form.Item>
    </>
  );
}
